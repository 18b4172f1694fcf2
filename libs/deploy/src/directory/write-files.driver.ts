import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Writes files by their paths below `folder`. All who may enter `folder` may read them, whatever the umask: containers run as another user. */
export function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    if (name.includes('/')) chmodSync(dirname(path), 0o755);
    writeFileSync(path, content);
    chmodSync(path, 0o644);
  }
}
