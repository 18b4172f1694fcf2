import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { heapVariables, services } from '@orrery/cluster';
import { UsageError } from '@orrery/cluster/basics';
import { buildImages, busyboxFiles, type ImageRecipe } from '@orrery/container-runtime';
import { systemProcesses } from '@orrery/runtime';
import { buildVariable, ORRERY_VERSION } from '@orrery/service';
import { bundleFileOf, currentState } from '../directory/deployment-state.driver.ts';
import { projectFilesOf } from '../directory/project-files.driver.ts';
import { components, dataFolder, imageOf, localRegistry, nodeHost, programFileOf, userId } from '../plan/components.ts';
import { tagOf } from '../plan/deployed-service.ts';
import { contentDigest } from './content-digest.ts';
import { helloImages } from './hello-images.ts';
import { machineProgramFiles } from './machine-program.driver.ts';
import { commandFiles, home, serviceFiles } from './program-files.driver.ts';

type Files = ImageRecipe['files'];

/** Orrery's own files for the images. */
export interface Distribution {
  /** A directory with the release bundles of the services and `sbomFile`, such as the package's `dist`. */
  readonly programs: string;
  /** The same for the `orrery` command. Default: `programs`. */
  readonly command?: string;
  /** Paths. */
  readonly licenses: readonly string[];
}

export interface ImageChoice {
  /** Programs. Default: all. */
  readonly only?: readonly string[] | undefined;
  /** The directory whose `--service` also have images. */
  readonly deployment?: string | undefined;
  /** Default: each image's build, which follows from its content. */
  readonly tag?: string | undefined;
}

export type ProgramImage = ImageRecipe & { readonly program: string; readonly tag: string };

const natsScript = 'reloading-nats';
const networkPlugins = ['bridge', 'host-local', 'loopback', 'portmap', 'bandwidth'];

/**
 * The image of each program, of the user's services in the folder `deployment`, and `orrery`, which is a whole cluster; or of `only` those.
 * Throws where the machine lacks a program that goes into them.
 */
export async function imageRecipes(
  { programs, command = programs, licenses }: Distribution,
  { only, deployment, tag }: ImageChoice,
): Promise<ProgramImage[]> {
  if (tag !== undefined && !/^\w[\w.-]{0,127}$/.test(tag))
    throw new UsageError(`--tag takes up to 128 letters, digits, dots, hyphens and underscores, not "${tag}"`);
  if (process.platform !== 'linux') throw new UsageError("images are made of this host's binaries: it must run Linux");
  const ofUser = userImagesIn(deployment);
  const all = [...new Set([...components.flatMap((component) => component.programs), 'orrery', ...ofUser.keys()])];
  const unknown = only?.find((name) => !all.includes(name));
  if (unknown !== undefined) throw new UsageError(`--service takes ${all.join(', ')}, not "${unknown}"`);
  const base: Files = {
    ...Object.fromEntries(licenses.map((path) => [`${home}/${basename(path)}`, { content: readFileSync(path) }])),
    '/etc/passwd': { content: `orrery:x:${userId}:${userId}::${dataFolder}:/bin/false\n` },
    // Docker gives a new volume the mode of this folder.
    [dataFolder]: { folderMode: 0o1777 },
  };
  const busybox = await busyboxFiles(find('busybox'));
  // busybox' own shell would prefer its applets to the programs on the path.
  const shell = { ...busybox, ...(await toolFiles(['sh', 'nsenter', 'stat'])), ...base, ...script('on-node') };
  const node = [base, await machineProgramFiles(process.execPath)];
  const layersOf = async (program: string): Promise<Files[]> => {
    if (program === 'nats')
      return [
        { ...busybox, ...base },
        { ...(await natsFiles(deployment)), ...script(natsScript) },
      ];
    if (program === 'orrery') return [...node, commandFiles(command), shell];
    const tools = await toolFiles(components.find(({ name }) => name === program)?.tools ?? []);
    if (program === nodeHost) {
      const examples = {
        [`${home}/examples.tar`]: { content: buildImages(helloImages({ ...busybox, ...(await toolFiles(['curl'])) })) },
      };
      return [base, shell, { ...tools, ...script(nodeHost), ...examples }];
    }
    const service = [...node, serviceFiles(programs, program)];
    if (!components.some(({ name, onNode }) => name === program && onNode)) return service;
    return [...service, shell, { ...tools, ...(program === 'container-runtime' && pluginFiles()) }];
  };
  const recipes: ProgramImage[] = [];
  for (const program of only ?? all) {
    const own = ofUser.get(program);
    recipes.push(recipeOf(program, own ? [...node, ...own.layers()] : await layersOf(program), own, tag));
  }
  return recipes;
}

/** Throws for a server that cannot sync the deployment's events. */
async function natsFiles(deployment: string | undefined): Promise<Files> {
  const path = find('nats-server', [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin']);
  const configurations = deployment === undefined ? [] : globSync('nats*/config/nats.conf', { cwd: deployment });
  const syncs = configurations.some((file) => readFileSync(join(deployment ?? '', file)).includes('sync_interval'));
  if (syncs && /v2\.\d\./.test((await systemProcesses.run(path, ['--version'])).stdout))
    throw new UsageError(
      `${path} cannot sync your services' events to disk; put nats-server 2.10 or later first on PATH: https://github.com/nats-io/nats-server/releases`,
    );
  return machineProgramFiles(path);
}

/** What the image of a `--service` has of its own. */
interface OwnImage {
  readonly main: string;
  layers(): Files[];
}

function userImagesIn(folder?: string): Map<string, OwnImage> {
  if (folder === undefined) return new Map();
  const { services = [] } = currentState(folder);
  const files = services.map(({ file }) => file);
  return new Map(
    services.map(({ name, tag, file, isUnbundled }) => {
      const main = `${home}/${isUnbundled ? '.start' : 'main'}.mjs`;
      const layers = () =>
        isUnbundled
          ? projectLayers(file, files, tag, main)
          : [{ [main]: { content: readFileSync(join(folder, bundleFileOf(name))) } }];
      return [name, { main, layers }];
    }),
  );
}

/** The packages are a layer of their own, which a project's services and builds share. */
function projectLayers(file: string, all: readonly string[], tag: string | undefined, mainPath: string): Files[] {
  const { own, packages, main, digest } = projectFilesOf(file, all);
  if (tagOf(digest) !== tag)
    throw new UsageError(`the project of ${file} has changed: run orrery deployment write again`);
  const atHome = (files: Files) =>
    Object.fromEntries(Object.entries(files).map(([path, one]) => [`${home}/${path}`, one]));
  return [atHome(packages), { ...atHome(own), [mainPath]: { content: main } }];
}

function recipeOf(
  program: string,
  layers: readonly Files[],
  own: OwnImage | undefined,
  chosenTag?: string,
): ProgramImage {
  const entrypoints: Record<string, string[]> = { nats: [natsScript], [nodeHost]: [nodeHost] };
  const content = {
    baseLayers: layers.slice(0, -1),
    files: layers.at(-1) ?? {},
    entrypoint: entrypoints[program] ?? ['node', own?.main ?? programFileOf(program)],
    env: Object.hasOwn(services, program) ? heapVariables(program) : {},
    user: `${userId}:${userId}`,
    labels: {
      'org.opencontainers.image.title': `Orrery ${program}`,
      'org.opencontainers.image.version': ORRERY_VERSION,
    },
  };
  const build = tagOf(contentDigest(content));
  const tag = chosenTag ?? build;
  const env = { ...content.env, [buildVariable]: build };
  return { ...content, env, program, tag, reference: imageOf(program, localRegistry, tag) };
}

function script(name: string): Files {
  return {
    [`/bin/${name}`]: { content: readFileSync(new URL(`../../scripts/${name}.sh`, import.meta.url)), mode: 0o755 },
  };
}

async function toolFiles(names: readonly string[]): Promise<Files> {
  const files: Files = Object.assign({}, ...(await Promise.all(names.map((name) => machineProgramFiles(find(name))))));
  if (!names.includes('iptables')) return files;
  // iptables loads each match and target from a library of its own.
  const folder =
    readdirSync('/usr/lib')
      .map((name) => `/usr/lib/${name}/xtables`)
      .find(existsSync) ?? '/usr/lib/xtables';
  const libraries = readdirSync(folder).map((name) => join(folder, name));
  const needed = (await machineProgramFiles(join(folder, 'libxt_statistic.so'))) as Record<string, Files[string]>;
  delete needed['/bin/libxt_statistic.so'];
  return { ...files, ...needed, ...copiesOf([...libraries, '/etc/protocols'].filter(existsSync)) };
}

function pluginFiles(): Files {
  const folders = ['/usr/lib/cni', '/opt/cni/bin'];
  return copiesOf(networkPlugins.map((name) => find(name, folders)));
}

function copiesOf(paths: readonly string[]): Files {
  return Object.fromEntries(paths.map((path) => [path, { content: readFileSync(path), mode: 0o755 }]));
}

function find(
  name: string,
  folders = ['/usr/sbin', '/usr/bin', '/sbin', '/bin', ...(process.env.PATH ?? '').split(delimiter)],
): string {
  const path = folders.map((folder) => join(folder, name)).find(existsSync);
  if (path === undefined)
    throw new UsageError(`images are made of this host's binaries, and it lacks ${name}; install it`);
  return path;
}
