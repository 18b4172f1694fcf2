import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { relativeSpecifier } from '../bundle/relative-specifier.ts';
import { packagesIn } from '../format/workspaces.ts';
import { peer } from './peer-door.ts';

const root = join(import.meta.dirname, '../..');
const entries = join(import.meta.dirname, 'entries');
/** `… from 'x'`, `import('x')` and `import 'x'`. */
const specifiers = /(\bfrom |\bimport\(|^import )(['"])([^'"\n]+)\2/gm;
const clauses = /^import (?:type )?(?:\{([^}]*)\}|\* as (\w+)) from ['"]([^'"]+)['"]/gm;

/**
 * Writes the type declarations of what users import, and of all that these need, into `folder`. They name each other by their places, because our
 * packages exist in the checkout only. The types of other people's packages, which are inside the bundle, are open (`any`): nobody has to install them.
 */
export function writeDeclarations(folder: string, doors: Iterable<string>): void {
  const packages = declarationsOfPackages();
  const others = new Map<string, Set<string>>();
  const copied = new Set<string>();
  const waiting = [...doors].map((door) => ({
    source: join(entries, `${door}.ts`),
    target: join(folder, `${door}.d.ts`),
  }));

  const copyOf = (source: string): string => {
    const target = join(folder, 'dist/types', relativeSpecifier(root, source).replace('/dist/', '/'));
    if (!copied.has(source)) waiting.push({ source, target });
    copied.add(source);
    return target;
  };
  const placeOf = (specifier: string, source: string): string => {
    if (specifier.startsWith('.')) return copyOf(join(dirname(source), specifier.replace(/\.[jt]s$/, '.d.ts')));
    const ours = packages.get(specifier);
    return ours === undefined ? otherPlace(folder, specifier) : copyOf(ours);
  };

  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const { source, target } = next;
    const text = readFileSync(source, 'utf8').replace(/\n\/\/# sourceMappingURL=.*/, '');
    for (const [specifier, names] of importedNames(text)) {
      if (specifier.startsWith('.') || isUsersOwn(specifier) || packages.has(specifier)) continue;
      others.set(specifier, new Set([...(others.get(specifier) ?? []), ...names]));
    }
    const moved = text.replace(specifiers, (whole, before: string, _quote, specifier: string) =>
      isUsersOwn(specifier) ? whole : `${before}'${nameFrom(target, placeOf(specifier, source))}'`,
    );
    write(target, moved.replaceAll('@orrery/', 'orrery/'));
  }
  for (const [specifier, names] of others) write(otherPlace(folder, specifier), openTypes([...names].sort()));
}

function isUsersOwn(specifier: string): boolean {
  return specifier.startsWith('node:') || specifier === peer;
}

/** Where the declarations of each of our packages begin, by what importers write. */
function declarationsOfPackages(): Map<string, string> {
  const folders = ['libs', 'apps'].flatMap((layer) =>
    packagesIn(join(root, layer)).map((name) => join(root, layer, name)),
  );
  return new Map(
    folders
      .filter((folder) => existsSync(join(folder, 'package.json')))
      .flatMap((folder) => {
        const { name, exports = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
          name: string;
          exports?: Record<string, { types: string }>;
        };
        return Object.entries(exports).map(([path, { types }]): [string, string] => [
          name + path.slice(1),
          join(folder, types),
        ]);
      }),
  );
}

/** What a file takes from each module: the names in braces, or those that it asks a namespace for. */
function importedNames(text: string): [specifier: string, names: string[]][] {
  const named = [...text.matchAll(clauses)].map(([, list, namespace, specifier = '']): [string, string[]] => {
    const members = namespace === undefined ? [] : text.matchAll(new RegExp(`\\b${namespace}\\.(\\w+)`, 'g'));
    const listed = (list ?? '').split(',').map((entry) =>
      entry
        .trim()
        .replace(/^type /, '')
        .replace(/ as .*/, ''),
    );
    return [specifier, [...listed.filter((name) => name !== ''), ...[...members].map(([, name = '']) => name)]];
  });
  const bare = [...text.matchAll(/^import ['"]([^'"]+)['"]/gm)].map(([, specifier = '']): [string, string[]] => [
    specifier,
    [],
  ]);
  return [...named, ...bare];
}

function otherPlace(folder: string, specifier: string): string {
  return join(folder, 'dist/types/others', `${specifier.replace(/^@/, '').replaceAll('/', '-')}.d.ts`);
}

function openTypes(names: readonly string[]): string {
  const declared = names.map(
    (name) => `export declare const ${name}: any;\nexport type ${name}<A = any, B = any, C = any> = any;\n`,
  );
  return `${declared.join('')}export {};\n`;
}

/** What an import in the file `from` calls the declarations `to`. */
function nameFrom(from: string, to: string): string {
  const path = relativeSpecifier(dirname(from), to).replace(/\.d\.ts$/, '.js');
  return path.startsWith('.') ? path : `./${path}`;
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
