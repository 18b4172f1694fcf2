/**
 * Fails when folders of a package need each other in a circle: none of them could then be understood or tested alone. Types may refer to each other, and
 * generated code may need what it was generated for.
 *
 *   node tools/lint/one-way-folders.ts apps/* libs/*
 */
import { globSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

/** By folder: the folders that its code imports from, with one import as an example. */
type Imports = Map<string, Map<string, string>>;

const importStatement = /^(?:import|export)\s+(type\s+)?([^;'"]*?)\s*from\s+'(\.[^']+)'/gm;
/** `import '…'` and `import('…')`, but not the types `typeof import('…')` and `import('…').Name`. */
const importWithoutNames = /^import '(\.[^']+)'|(?<!typeof )\bimport\(\s*'(\.[^']+)',?\s*\)(?!\.[A-Z])/gm;

// Windows' shell does not expand patterns.
const packages = globSync(process.argv.slice(2)).sort();
const problems = packages.flatMap((path) => {
  const imports = folderImports(join(path, 'src'));
  return circles(imports).map((circle) => {
    const links = circle.map((folder, index) => {
      const next = circle[(index + 1) % circle.length] ?? folder;
      return `    ${folder} → ${next}: ${imports.get(folder)?.get(next)}`;
    });
    return `  ${path}\n${links.join('\n')}`;
  });
});
if (problems.length > 0) {
  process.stderr.write(`folders that need each other in a circle:\n${problems.join('\n')}\n`);
  process.exit(1);
}

function folderImports(source: string): Imports {
  const imports: Imports = new Map();
  for (const file of globSync(`${source}/**/*.ts`)) {
    const folder = folderOf(source, file);
    if (folder === undefined || folder === 'generated' || /\.(test|contract)\.ts$/.test(file)) continue;
    for (const path of loadedPaths(readFileSync(file, 'utf8'))) {
      const imported = folderOf(source, join(dirname(file), path));
      if (imported === undefined || imported === folder) continue;
      const ofFolder = imports.get(folder) ?? new Map<string, string>();
      if (!ofFolder.has(imported)) ofFolder.set(imported, `${relative(source, file)} imports ${path}`);
      imports.set(folder, ofFolder);
    }
  }
  return imports;
}

/** The relative imports that load code, at once or on demand. */
function loadedPaths(text: string): string[] {
  const named = [...text.matchAll(importStatement)].flatMap(([, type, names = '', path = '']) =>
    type !== undefined || onlyTypes(names) ? [] : [path],
  );
  return [...named, ...[...text.matchAll(importWithoutNames)].map(([, bare, called = '']) => bare ?? called)];
}

/** The topic folder of a file; none for what stands beside the folders and puts them together. */
function folderOf(source: string, file: string): string | undefined {
  const [folder, ...rest] = relative(source, file).split(sep);
  return rest.length === 0 ? undefined : folder;
}

/** `{ type A, type B }` */
function onlyTypes(names: string): boolean {
  const inBraces = /^\{([^}]*)\}$/.exec(names.trim())?.[1];
  return (
    inBraces
      ?.split(',')
      .map((name) => name.trim())
      .every((name) => name === '' || name.startsWith('type ')) ?? false
  );
}

/** The shortest circle through each folder that is in one, each circle once. */
function circles(imports: Imports): string[][] {
  const found = new Map<string, string[]>();
  for (const start of imports.keys()) {
    const circle = shortestCircle(imports, start);
    if (circle !== undefined) found.set(circle.toSorted().join(), circle);
  }
  return [...found.values()];
}

function shortestCircle(imports: Imports, start: string): string[] | undefined {
  const ways = [[start]];
  const seen = new Set<string>();
  for (const way of ways) {
    for (const next of imports.get(way.at(-1) ?? start)?.keys() ?? []) {
      if (next === start) return way;
      if (seen.has(next)) continue;
      seen.add(next);
      ways.push([...way, next]);
    }
  }
  return undefined;
}
