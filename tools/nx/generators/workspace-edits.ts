import { execSync } from 'node:child_process';
import type { GeneratorCallback, Tree } from 'nx/src/devkit-exports';
import { projectNames } from '../../../apps/orrery/src/commands/new-controller/project-names.ts';

/** `key-count`, `KeyCount` and `keyCount`, by the rules of `orrery new controller`. */
export function namesOf(given: string): { readonly name: string; readonly type: string; readonly value: string } {
  const { name, kind } = projectNames(given);
  return { name, type: kind, value: kind.charAt(0).toLowerCase() + kind.slice(1) };
}

/** Throws rather than overwrite one. */
export function addFiles(tree: Tree, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) {
    if (tree.exists(path)) throw new Error(`${path} exists: choose another name`);
    tree.write(path, text);
  }
}

/** Appends `key: value` to the object that `export const NAME` defines. The formatter sorts `imports` in. */
export function addEntry(
  tree: Tree,
  path: string,
  name: string,
  [key, value]: readonly [string, string],
  imports = '',
): void {
  const text = tree.read(path, 'utf8') ?? '';
  const begin = text.search(new RegExp(`^export const ${name}\\b`, 'm'));
  const end = text.indexOf('\n};', begin);
  if (begin < 0 || end < 0) throw new Error(`${path} does not define ${name}: update this generator`);
  if (new RegExp(`^  '?${key}'?:`, 'm').test(text.slice(begin, end)))
    throw new Error(`${name} in ${path} has ${key}: choose another name`);
  tree.write(path, `${imports}${text.slice(0, end)}\n  '${key}': ${value},${text.slice(end)}`);
}

/** For after the files are written. */
export function runCommands({ root }: Tree, commands: readonly string[]): GeneratorCallback {
  return () => {
    for (const command of commands) {
      process.stdout.write(`$ ${command}\n`);
      execSync(command, { cwd: root, stdio: 'inherit' });
    }
  };
}
