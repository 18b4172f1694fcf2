import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

const root = join(import.meta.dirname, '../..');
/** `[text](target)`, where the target is a file: not a URL, and not only an anchor. */
const fileLink = /\[([^\]]*)\]\((?![a-z]+:|#)([^)#\s]+)[^)]*\)/g;

/** What the package holds to be read. npm always adds `README.md`. */
export const manualFolder = 'docs';
/** The sources of the control API's Go and Python helpers. */
export const helpersFolder = 'clients';
/** Every distribution carries them: the package and each image. */
export const licenseFiles = ['LICENSE', 'NOTICE'];

/** Writes the package's README, licence, manual and helpers into `folder`, which may be the checkout itself. A link to another source file becomes plain text. */
export function writeManual(folder: string): void {
  const readme = readFileSync(join(import.meta.dirname, 'README.md'), 'utf8');
  writeFileSync(join(folder, 'README.md'), readme.replaceAll('](../../', ']('));
  // Not what pip has built there.
  const helpers = globSync(`${helpersFolder}/*/*.{go,mod,py,toml}`, { cwd: root });
  if (relative(root, folder) !== '')
    for (const path of [...licenseFiles, manualFolder, ...helpers])
      cpSync(join(root, path), join(folder, path), { recursive: true });
  for (const page of globSync(`${manualFolder}/**/*.md`, { cwd: folder })) {
    const text = readFileSync(join(folder, page), 'utf8').replace(fileLink, (link, label: string, target: string) =>
      isPacked(join(dirname(page), target)) ? link : label,
    );
    writeFileSync(join(folder, page), text);
  }
}

function isPacked(path: string): boolean {
  return [manualFolder, helpersFolder].includes(path.split(sep)[0] ?? '');
}
