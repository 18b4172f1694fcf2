import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { ManifestError } from '@orrery/manifests';
import { manifestsAt } from '../../command-line/manifests-at.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { kindsModule } from './kinds-module.ts';
import { servedKinds } from './served-kinds.ts';

/** `orrery types`: prints the module for the CRDs at `paths`, or writes it to `out`. The path `-` is standard input. */
export async function writeTypes(paths: readonly string[], out: string | undefined, terminal: Terminal): Promise<void> {
  if (out !== undefined && !/\.[cm]?ts$/.test(out)) throw new UsageError(`--out names a TypeScript file, not "${out}"`);
  const kinds = servedKinds(await manifestsAt(paths));
  if (kinds.length === 0)
    throw new ManifestError(paths.join(', '), 'no CustomResourceDefinition with a served version');
  const { source, names } = kindsModule(kinds);
  if (out === undefined) return terminal.result({ kinds: names, source }, source.trimEnd());
  await mkdir(dirname(out), { recursive: true });
  await writeFile(out, source);
  terminal.result({ kinds: names, file: out }, `wrote ${names.join(', ')} to ${out}`);
}
