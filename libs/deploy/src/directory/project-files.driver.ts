import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { decodeText } from '@orrery/runtime';
import { unneededFiles } from './unneeded-files.ts';

/** What a service's image takes from its npm project, by path in that project. */
export interface ProjectFiles {
  readonly own: Files;
  readonly packages: Files;
  /** The module that starts the service, in the project's root. */
  readonly main: string;
  /** Of all the above. */
  readonly digest: string;
}

type Files = Record<string, { readonly content: Uint8Array; readonly mode: number }>;
type Manifest = Partial<Record<'dependencies' | 'optionalDependencies' | 'peerDependencies', object>>;

/** Orrery's manual, types and commands, and the caches that each run or build may change. */
const notAtRunTime = /^node_modules\/orrery\/(docs\/|clients\/|dist\/types\/|.*\/compiled\/)|\.tsbuildinfo$/;

/**
 * The top-level directory of `file`, or else the scripts beside it, and the installed dependencies; without what only the other `services` import.
 * Throws `UsageError`.
 */
export function projectFilesOf(file: string, services: readonly string[]): ProjectFiles {
  const root = ancestorsOf(dirname(file)).find((folder) => existsSync(join(folder, 'node_modules/orrery')));
  if (root === undefined)
    throw new UsageError(`--service ${file}: its project has no node_modules/orrery; run npm install`);
  const [top = '', ...below] = relative(root, file).split(sep);
  const sources =
    below.length > 0
      ? filesIn(join(root, top))
      : readdirSync(root)
          .filter((name) => /\.[cm]?[jt]s$/.test(name))
          .map((name) => join(root, name));
  const manifests = ancestorsOf(dirname(file), root).filter((folder) => existsSync(join(folder, 'package.json')));
  const own = read(root, [...sources, ...manifests.map((folder) => join(folder, 'package.json'))]);
  const pathOf = (one: string) => relative(root, one).replaceAll(sep, '/');
  const texts = new Map(Object.entries(own).map(([path, { content }]) => [path, Buffer.from(content).toString()]));
  // With these fields, any bare specifier may name one of the project's files.
  const hasAliases = [...texts].some(([path, text]) => path.endsWith('package.json') && /"(im|ex)ports"/.test(text));
  const others = hasAliases ? [] : services.filter((one) => one !== file).map(pathOf);
  for (const path of unneededFiles(texts, pathOf(file), others)) delete own[path];
  const packages = read(root, packagesOf(root, manifests).flatMap(filesIn));
  const main = `import { runService } from 'orrery/nest';
const { default: exported } = await import(${JSON.stringify(['.', top, ...below].map(encodeURIComponent).join('/'))});
const service = exported?.default ?? exported;
if (service?.module) await runService(service);
`;
  const hash = createHash('sha256').update(main);
  for (const [path, { content }] of Object.entries({ ...own, ...packages }))
    hash.update(`${path}\0${content.length}\0`).update(content);
  return { own, packages, main, digest: hash.digest('hex') };
}

/** The directories of Orrery, and of all that these projects depend on at run time. */
function packagesOf(root: string, projects: readonly string[]): string[] {
  if (existsSync(join(root, 'node_modules/.pnpm/node_modules')))
    throw new UsageError(`${root} has pnpm's linked node_modules; install with --node-linker=hoisted`);
  const found = new Set([...projects, join(root, 'node_modules/orrery')]);
  for (const folder of found) {
    const {
      dependencies = {},
      optionalDependencies = {},
      peerDependencies,
    }: Manifest = JSON.parse(decodeText(readFileSync(join(folder, 'package.json'))));
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies })) {
      const installed = ancestorsOf(folder, root)
        .map((above) => join(above, 'node_modules', name))
        .find(existsSync);
      if (installed) found.add(installed);
      else if (name in dependencies && !(name in optionalDependencies))
        throw new UsageError(`${folder} depends on ${name}, which is not installed in ${root}`);
    }
  }
  return [...found].slice(projects.length);
}

/** From `folder` itself up to `last`. */
function ancestorsOf(folder: string, last?: string): string[] {
  return [folder, ...(folder === last || dirname(folder) === folder ? [] : ancestorsOf(dirname(folder), last))];
}

/** Without hidden files and a deployment's directory, which may hold keys. */
function filesIn(folder: string): string[] {
  if (['deployment.json', 'kubeconfig'].every((name) => existsSync(join(folder, name)))) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !name.startsWith('.') && name !== 'node_modules')
    .flatMap((entry) => (entry.isDirectory() ? filesIn(join(folder, entry.name)) : join(folder, entry.name)));
}

function read(root: string, files: readonly string[]): Files {
  const entries = files.toSorted().flatMap((file) => {
    const [path, stats] = [relative(root, file).replaceAll(sep, '/'), statSync(file, { throwIfNoEntry: false })];
    return stats?.isFile() && !notAtRunTime.test(path)
      ? [[path, { content: readFileSync(file), mode: stats.mode & 0o100 ? 0o755 : 0o644 }]]
      : [];
  });
  return Object.fromEntries(entries);
}
