import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';

const rxjsModules = join(import.meta.dirname, '../../node_modules/rxjs/dist/esm');

/** Keeps code out of each start that no program runs. */
export const quickLoading: Plugin = {
  name: 'quick loading',
  setup: (build) => {
    const { onResolve, onLoad } = build;
    // `WebSocket` would load Node's whole fetch client.
    requiredModules(/^(node:)?http$/).setup(build);
    // The first date format loads ICU's data. Nest's own loggers make one at once, and our services replace those loggers.
    onLoad({ filter: /@nestjs[\\/]common[\\/]services[\\/](console-)?logger\.service\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8').replace(
        /new Intl\.DateTimeFormat\([^)]*\)/,
        '{ format: (time) => $&.format(time) }',
      ),
    }));
    // For Node, RxJS names its CommonJS build, from which unused operators cannot be left out.
    onResolve({ filter: /^rxjs(\/operators)?$/ }, ({ path }) => ({
      path: join(rxjsModules, path.slice('rxjs'.length), 'index.js'),
      sideEffects: false,
    }));
  },
};

/** To `import` one of Node's modules reads all its exports, and loads those that are lazy. These get a `require` instead, which reads none. */
export function requiredModules(filter: RegExp): Plugin {
  return {
    name: "Node's modules by require",
    setup: ({ onResolve, onLoad }) => {
      onResolve({ filter }, ({ path, kind }) => {
        const name = path.replace(/^node:/, '');
        return kind === 'import-statement'
          ? { path: name, namespace: 'required' }
          : { path: `node:${name}`, external: true };
      });
      onLoad({ filter: /^/, namespace: 'required' }, ({ path }) => ({
        contents: `module.exports = require('node:${path}');`,
      }));
    },
  };
}
