import { join } from 'node:path';
import type { BuildOptions, Plugin } from 'esbuild';
import { commonOptions, requirePreamble } from '../bundle/common-options.ts';
import { checkout } from '../bundle/destination.ts';
import { placesOfModules } from '../bundle/program-plugins.ts';
import { quickLoading } from '../bundle/quick-loading.ts';

/** How the service in the directory `project` is bundled straight from the sources, without a type check, for a file in `folder`. */
export function serviceBundle(project: string, folder: string) {
  return {
    ...commonOptions(checkout, 'external'),
    entryPoints: [join(project, 'src/main.ts')],
    outfile: join(folder, 'main.mjs'),
    write: false,
    metafile: false,
    sourcesContent: false,
    format: 'esm',
    banner: { js: requirePreamble },
    // `module` is esbuild's default, which naming a condition would turn off.
    conditions: ['source', 'module'],
    tsconfig: join(checkout.folder, 'tsconfig.base.json'),
    plugins: [quickLoading, withoutOptionalPeers, placesOfModules(folder)],
  } satisfies BuildOptions;
}

/** Nest loads packages on demand that only some of its users have. */
const withoutOptionalPeers: Plugin = {
  name: "Nest's optional peers stay outside",
  setup: ({ onResolve }) =>
    onResolve(
      { filter: /^(@nestjs\/(platform|websockets)|class-|amqp|ioredis|kafkajs|mqtt|@grpc\/proto-loader)/ },
      ({ importer }) => (/[\\/]@nestjs[\\/]/.test(importer) ? { external: true } : undefined),
    ),
};
