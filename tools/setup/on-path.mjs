import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

/** The path of a binary on `PATH` or in `moreFolders`; `undefined` if there is none. */
export function onPath(program, moreFolders = []) {
  const folders = [...(process.env.PATH ?? '').split(delimiter), ...moreFolders];
  const file = process.platform === 'win32' ? `${program}.exe` : program;
  return folders.map((folder) => join(folder, file)).find(isExecutable);
}

function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
