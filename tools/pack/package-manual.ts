import { cpSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

const root = join(import.meta.dirname, '../..');
/** `[text](target)`, where the target is a file: not a URL, and not only an anchor. */
const fileLink = /\[([^\]]*)\]\((?![a-z]+:|#)([^)#\s]+)[^)]*\)/g;

/** What the package holds to be read. npm always adds `README.md`. */
export const manualFolder = 'docs';
export const changelog = 'CHANGELOG.md';
/**
 * The control API's helpers. Go's tools and controller-gen descend into `node_modules`: a `go.mod` there breaks kubebuilder's
 * `make manifests`, and a `.go` file would join the user's module.
 */
export const helperFiles = [
  'clients/go/control.go.txt',
  'clients/go/real_cluster.go.txt',
  'clients/python/orrery_cluster.py',
  'clients/python/pyproject.toml',
  'clients/python/pytest_orrery.py',
];
/** Every distribution carries them: the package and each image. */
export const licenseFiles = ['LICENSE', 'NOTICE'];

/** Writes the package's README, licence, manual and helpers into `folder`, which may be the checkout itself. A link to another source file becomes plain text. */
export function writeManual(folder: string): void {
  const readme = readFileSync(join(import.meta.dirname, 'README.md'), 'utf8');
  writeFileSync(join(folder, 'README.md'), readme.replaceAll('](../../', ']('));
  for (const path of [...licenseFiles, changelog, manualFolder, ...helperFiles]) {
    const [from, to] = [join(root, path.replace(/\.txt$/, '')), join(folder, path)];
    if (relative(from, to) !== '') cpSync(from, to, { recursive: true });
  }
  for (const page of globSync(`${manualFolder}/**/*.md`, { cwd: folder })) {
    const text = readFileSync(join(folder, page), 'utf8').replace(fileLink, (link, label: string, target: string) =>
      isPacked(join(dirname(page), target)) ? link : label,
    );
    writeFileSync(join(folder, page), text);
  }
}

function isPacked(path: string): boolean {
  return path.split(sep)[0] === manualFolder || path === changelog || helperFiles.includes(path.replaceAll(sep, '/'));
}
