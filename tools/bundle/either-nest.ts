import { join } from 'node:path';
import type { Plugin } from 'esbuild';
import { checkout } from './destination.ts';

const modules = join(checkout.folder, 'node_modules');

/**
 * Gives a checkout's script the choice of two Nests. A program that imports Nest from `node_modules` must share that one with our packages. Our Jest
 * takes the one inside, from the code cache: loading Nest's files is over half of what a new worker spends before its first cluster.
 */
export const eitherNest: Plugin = {
  name: 'either Nest',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: /^@nestjs\// }, ({ path, importer, namespace }) => {
      if (importer.startsWith(modules)) return undefined;
      return namespace === 'nest' ? { external: true } : { path, namespace: 'nest' };
    });
    onLoad({ filter: /^/, namespace: 'nest' }, ({ path }) => {
      const [inside, outside] = [join(modules, path, 'index.js'), path].map(
        (name) => `require(${JSON.stringify(name)})`,
      );
      return { contents: `module.exports = bundleLoader.hasOwnNest ? ${inside} : ${outside};`, resolveDir: modules };
    });
  },
};
