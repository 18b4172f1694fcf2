import { execFile } from 'node:child_process';
import { readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { sourceCommit } from '../bundle/source-commit.ts';
import { builtOnce, productInputs } from '../test/built-once.ts';
import { changelog, licenseFiles, manualFolder } from './package-manual.ts';

const root = join(import.meta.dirname, '../..');
const inputs = [
  ...productInputs,
  'examples/controller-runtime',
  'examples/seeded-shop',
  'tools/pack',
  changelog,
  manualFolder,
  ...licenseFiles,
];

/** The path of the checkout's tarball. All test processes share it until a file that goes into it changes. */
export async function packedOnce(): Promise<string> {
  return join(await builtOnce({ kind: 'packed', inputs, settings: [sourceCommit(root)] }, pack), 'orrery.tgz');
}

async function pack(directory: string): Promise<void> {
  const npmCache = join(directory, 'npm');
  const env = { ...process.env, NODE_OPTIONS: '', npm_config_cache: npmCache, npm_config_update_notifier: 'false' };
  await promisify(execFile)(process.execPath, [join(import.meta.dirname, 'main.ts'), directory], { env });
  const packed = readdirSync(directory).find((name) => name.endsWith('.tgz')) ?? '';
  renameSync(join(directory, packed), join(directory, 'orrery.tgz'));
  rmSync(npmCache, { recursive: true, force: true });
}
