import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { mutated } from '../../../libs/sim/src/mutations/apply-mutation.driver.ts';
import type { Mutation } from '../../../libs/sim/src/mutations/mutations.ts';
import { serviceBundle } from '../../../tools/serve/service-bundle.ts';
import { builtOnce, productInputs } from '../../../tools/test/built-once.ts';
import { repository } from '../../support/orrery-command.ts';

/** The path of the storage service, bundled from the sources. With a mutation it has that bug, and no other difference. */
export async function storageProgram(mutation?: Mutation): Promise<string> {
  const recipe = { kind: 'storage-program', inputs: productInputs, settings: [JSON.stringify(mutation ?? null)] };
  const built = await builtOnce(recipe, async (directory) => {
    const options = serviceBundle(join(repository, 'apps/storage'), directory);
    const plugins = [...(mutation ? [planting(mutation)] : []), ...options.plugins];
    const { outputFiles } = await build({ ...options, plugins, sourcemap: false });
    for (const { path, contents } of outputFiles) writeFileSync(path, contents);
  });
  return join(built, 'main.mjs');
}

function planting(mutation: Mutation): Plugin {
  return {
    name: mutation.name,
    setup: ({ onLoad }) =>
      onLoad({ filter: new RegExp(`/${mutation.file}$`) }, ({ path }) => ({
        contents: mutated(readFileSync(path, 'utf8'), mutation),
        loader: 'ts',
      })),
  };
}
