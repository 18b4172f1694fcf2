import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Plugin } from 'esbuild';

const rxjsModules = join(import.meta.dirname, '../../node_modules/rxjs/dist/esm');

/** Keeps code out of each start that no program runs. */
export const quickLoading: Plugin = {
  name: 'quick loading',
  setup: ({ onResolve, onLoad }) => {
    // To `import` http reads all its exports, and `WebSocket` loads Node's whole fetch client. `require` reads none.
    onResolve({ filter: /^(node:)?http$/ }, ({ kind }) =>
      kind === 'import-statement' ? { path: 'http', namespace: 'required' } : { path: 'node:http', external: true },
    );
    onLoad({ filter: /^/, namespace: 'required' }, () => ({ contents: "module.exports = require('node:http');" }));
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
