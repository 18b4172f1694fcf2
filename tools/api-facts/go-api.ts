import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isBefore, type KubernetesVersion } from '../../libs/api/src/version/versioned-fact.ts';

export interface GoField {
  /** `''` for an embedded struct. */
  readonly name: string;
  /** A predeclared or qualified name, behind any of `*`, `[]` and `map<…>`. */
  readonly type: string;
  /** The value of the `json` struct tag. */
  readonly json: string;
  readonly markers: readonly string[];
}

export interface GoType {
  /** `struct`, or the type that this one is defined as. */
  readonly type: string;
  readonly isAlias: boolean;
  readonly fields: readonly GoField[];
  readonly markers: readonly string[];
}

/** The declarations of one release's Go API, by qualified name: `k8s.io/api/core/v1.Pod`. */
export interface GoApi {
  readonly types: Readonly<Record<string, GoType>>;
  readonly constants: Readonly<Record<string, string>>;
  /** The values of the string constants of each type. */
  readonly values: Readonly<Record<string, readonly string[]>>;
  /** The text of each package's `generated.proto`. */
  readonly protos: readonly string[];
}

/** The API packages of each module. */
const packagesByModule: Readonly<Record<string, string>> = {
  'k8s.io/api': '!(testdata)/v*',
  'k8s.io/apimachinery': 'pkg/{api/resource,apis/meta/v1,runtime,types,util/intstr,version}',
  'k8s.io/apiextensions-apiserver': 'pkg/apis/apiextensions/v*[0-9]',
  'k8s.io/kube-aggregator': 'pkg/apis/apiregistration/v*[0-9]',
};

/** Modules whose types have moved to another. They keep their names in OpenAPI, and here. */
const moves = [{ from: 'k8s.io/apiextensions-apiserver', to: 'k8s.io/apiextensions-api', since: '1.38' }] as const;

/** Runs `go-types.go` in a module that requires the API modules of `release`, such as `1.36`. */
export function readGoApi(release: KubernetesVersion): GoApi {
  const cwd = mkdtempSync(join(tmpdir(), 'orrery-api-facts-'));
  const go = (...args: string[]): string => execFileSync('go', args, { cwd, encoding: 'utf8', maxBuffer: 2 ** 28 });
  try {
    const modules = Object.keys(packagesByModule).map((name) => moduleIn(release, name));
    const required = modules.map((name) => `require ${name} v0.${release.split('.')[1]}.0\n`);
    writeFileSync(join(cwd, 'go.mod'), `module facts\ngo 1.27.0\n${required.join('')}`);
    copyFileSync(join(import.meta.dirname, 'go-types.go'), join(cwd, 'main.go'));
    go('mod', 'download', ...modules);
    const packages = Object.entries(packagesByModule).flatMap(([name, pattern]) => {
      const root = go('list', '-mod=mod', '-m', '-f', '{{.Dir}}', moduleIn(release, name)).trim();
      const paths = globSync(pattern, { cwd: root }).sort();
      return paths.map((path) => ({ importPath: `${name}/${path}`, directory: join(root, path) }));
    });
    const args = packages.map(({ importPath, directory }) => `${importPath}=${directory}`);
    const protos = packages.map(({ directory }) => join(directory, 'generated.proto')).filter(existsSync);
    return {
      ...(JSON.parse(go('run', '-mod=mod', '.', ...args)) as Omit<GoApi, 'protos'>),
      protos: protos.map((path) => withOriginalPackage(readFileSync(path, 'utf8'))),
    };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

function moduleIn(release: KubernetesVersion, name: string): string {
  return moves.find(({ from, since }) => from === name && !isBefore(release, since))?.to ?? name;
}

function withOriginalPackage(proto: string): string {
  const prefix = (module: string) => `${module.replace('/', '.').replace('-', '_')}.`;
  return moves.reduce((text, { from, to }) => text.replaceAll(prefix(to), prefix(from)), proto);
}

/** The values of `+name=value`; `''` for a bare `+name`. */
export function markerValues({ markers }: Pick<GoType, 'markers'>, name: string): string[] {
  return markers
    .filter((text) => text === name || text.startsWith(`${name}=`))
    .map((text) => text.slice(name.length + 1));
}

/** `k8s.io/api/core/v1.Pod` → `api.core.v1.Pod`, as OpenAPI names it after `io.k8s.`. */
export function factName(goName: string): string {
  return goName.replace('k8s.io/', '').replaceAll('/', '.');
}

export function splitGoName(goName: string): { importPath: string; name: string } {
  const dot = goName.lastIndexOf('.');
  return { importPath: goName.slice(0, dot), name: goName.slice(dot + 1) };
}
