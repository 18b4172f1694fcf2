/**
 * Packages of the workspace name each other in `package.json`, `package-lock.json` and `tsconfig.json`. What they have to name follows from what their files
 * import, so that nobody writes it by hand: `npm run format` adds what is missing.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { packagesIn } from './workspaces.ts';

interface Manifest {
  readonly name: string;
  readonly version: string;
  dependencies?: Record<string, string>;
}

interface Workspace {
  /** From the root of the repository: `apps/storage`. */
  readonly folder: string;
  readonly manifest: Manifest;
  /** Packages of the workspace that its files import. */
  readonly imports: ReadonlySet<string>;
}

const launcher = '@orrery/cluster';

/** Adds the links that are missing below `root`, and answers the files that it has changed. */
export function linkPackages(root: string): string[] {
  const workspaces = ['libs', 'apps'].flatMap((kind) =>
    packagesIn(join(root, kind)).map((name) => readWorkspace(root, `${kind}/${name}`)),
  );
  const byName = new Map(workspaces.map((workspace) => [workspace.manifest.name, workspace]));
  const changed: string[] = [];
  const edit = <T>(path: string, change: (content: T) => void): void => {
    const before = readFileSync(join(root, path), 'utf8');
    const content = JSON.parse(before) as T;
    change(content);
    const after = `${JSON.stringify(content, undefined, 2)}\n`;
    if (JSON.stringify(JSON.parse(before)) === JSON.stringify(content)) return;
    writeFileSync(join(root, path), after);
    changed.push(path);
  };

  for (const { folder, manifest, imports } of workspaces) {
    const wanted = [...linked(imports, workspaces)].flatMap((name) => byName.get(name) ?? []);
    const versions = Object.fromEntries(wanted.map((other) => [other.manifest.name, other.manifest.version]));
    edit<Manifest>(`${folder}/package.json`, (own) => addDependencies(own, versions));
    edit<{ packages: Record<string, Manifest> }>('package-lock.json', ({ packages }) => {
      packages[folder] ??= { ...manifest };
      addDependencies(packages[folder], versions);
      // Without its link, `npm sbom` rejects the lockfile.
      Object.assign(packages, { [`node_modules/${manifest.name}`]: { resolved: folder, link: true } });
    });
    const folders = wanted.map((other) => other.folder);
    edit<References>(`${folder}/tsconfig.json`, (own) => addReferences(own, folder, folders));
  }
  const folders = workspaces.map(({ folder }) => folder);
  edit<References>('tsconfig.json', (own) => addReferences(own, '.', folders));
  return changed;
}

/** The types of the launcher speak of every service. */
function linked(imports: ReadonlySet<string>, workspaces: readonly Workspace[]): Set<string> {
  if (!imports.has(launcher)) return new Set(imports);
  const services = workspaces
    .filter(({ folder }) => /^apps\/(?!orrery$)/.test(folder))
    .map(({ manifest }) => manifest.name);
  return new Set([...imports, ...services]);
}

function addDependencies(manifest: Manifest, versions: Readonly<Record<string, string>>): void {
  const { dependencies = {} } = manifest;
  const missing = Object.entries(versions).filter(([name]) => !(name in dependencies));
  if (missing.length === 0) return;
  const all = [...Object.entries(dependencies), ...missing].sort(([a], [b]) => (a < b ? -1 : 1));
  manifest.dependencies = Object.fromEntries(all);
}

interface References {
  references?: { path: string }[];
}

/** `from` and `folders` are seen from the root. */
function addReferences(config: References, from: string, folders: readonly string[]): void {
  const known = new Set(config.references?.map(({ path }) => join(from, path)));
  const missing = folders.filter((folder) => !known.has(folder)).map((folder) => ({ path: relative(from, folder) }));
  if (missing.length > 0) config.references = [...(config.references ?? []), ...missing];
}

function readWorkspace(root: string, folder: string): Workspace {
  const manifest = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8')) as Manifest;
  const files = readdirSync(join(root, folder, 'src'), { recursive: true, encoding: 'utf8' });
  const imports = new Set<string>();
  for (const file of files.filter((name) => name.endsWith('.ts') && !name.endsWith('.test.ts'))) {
    const text = readFileSync(join(root, folder, 'src', file), 'utf8');
    for (const [, name = ''] of text.matchAll(/(?:from |import\()'(@orrery\/[\w-]+)/g)) imports.add(name);
  }
  imports.delete(manifest.name);
  return { folder, manifest, imports };
}
