import { chmodSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/**
 * Writes files by their paths below `folder`, each atomically, because containers of Compose read them meanwhile. All who may enter `folder` may read
 * them, whatever the umask: containers run as another user.
 */
export function writeFiles(folder: string, files: Readonly<Record<string, string>>, mode = 0o644): void {
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, name);
    const partial = join(dirname(path), `.${basename(path)}.new`);
    mkdirSync(dirname(path), { recursive: true });
    if (name.includes('/')) chmodSync(dirname(path), 0o755);
    writeFileSync(partial, content, { mode });
    chmodSync(partial, mode);
    renameSync(partial, path);
  }
}
