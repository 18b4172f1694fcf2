import { exec, execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { ownRoot } from '../../host/own-package.ts';
import { NewControllerError } from './project-names.ts';

const run = promisify(execFile);

/** Writes the Orrery that runs this, an installed package or a checkout, into `folder` as `orrery-<version>.tgz`. */
export async function packOwnPackage(folder: string): Promise<void> {
  const root = packageRoot(ownRoot);
  const packer = join(root, 'tools/pack/main.ts');
  if (existsSync(packer)) {
    await run(process.execPath, [packer, folder]);
    return;
  }
  await using copy = await mkdtempDisposable(join(tmpdir(), 'orrery-package-'));
  // The compile cache is this machine's.
  await cp(root, copy.path, { recursive: true, filter: (path) => basename(path) !== 'compiled' });
  // On Windows npm is a script that only a shell starts. The folder stays off its command line.
  const env = { ...process.env, npm_config_pack_destination: folder };
  await promisify(exec)('npm pack --ignore-scripts --loglevel=error', { cwd: copy.path, env });
}

function packageRoot(folder: string): string {
  const manifest = join(folder, 'package.json');
  if (existsSync(manifest) && JSON.parse(readFileSync(manifest, 'utf8')).name === 'orrery') return folder;
  if (dirname(folder) === folder)
    throw new NewControllerError('this binary is not inside the package "orrery": reinstall it');
  return packageRoot(dirname(folder));
}
