import { join } from 'node:path';
import type { Plugin } from 'esbuild';

const namespace = 'service-program';

/** An entry point for `servicePrograms`. */
export const serviceProgram = (service: string): string => `${namespace}:${service}`;

/** Under a launcher, a service runs from the script with a code cache. Elsewhere, as in a container, there is seldom a place for that cache. */
export const servicePrograms: Plugin = {
  name: 'programs of the services',
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: new RegExp(`^${namespace}:`) }, ({ path }) => ({
      path: path.slice(namespace.length + 1),
      namespace,
    }));
    onLoad({ filter: /^/, namespace }, ({ path: service }) => ({
      resolveDir: import.meta.dirname,
      contents: `
        if (process.env.ORRERY_AWAITS_START && !process.sourceMapsEnabled)
          await (await import('./run-script.mjs')).runScript(${JSON.stringify(service)});
        else await import(${JSON.stringify(join(import.meta.dirname, '../../apps', service, 'dist/main.js'))});`,
    }));
  },
};
