import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';

/** Where Debian, Fedora and upstream's releases install the CNI plugins. */
export const cniPluginFolders: readonly string[] = ['/usr/lib/cni', '/usr/libexec/cni', '/opt/cni/bin'];

/** The absolute path of the first executable file of that name in `folders`, by default those of `PATH`. On Windows it ends in `.exe`. */
export function findProgram(
  name: string,
  folders: readonly string[] = (process.env.PATH ?? '').split(delimiter),
): string | undefined {
  const file = process.platform === 'win32' && !name.endsWith('.exe') ? `${name}.exe` : name;
  return folders.map((folder) => resolve(folder, file)).find(isExecutableFile);
}

function isExecutableFile(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
