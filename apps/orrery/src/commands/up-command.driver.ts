import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildImage, busyboxFiles, storeArchive } from '@orrery/container-runtime';
import { askAdmin, NotRunningError } from '../admin/admin-socket.driver.ts';
import { type ClusterLayout, clusterLayout } from '../cluster-plan/cluster-layout.ts';
import type { UpOptions } from '../command-line/command-line.ts';
import { helloImages } from '../example-images/hello-images.ts';
import { chooseContainers } from './container-choice.ts';
import { etcdChoice } from './etcd-choice.driver.ts';
import { commandOn, type GreetingFacts, greeting, installedPrograms } from './greeting.ts';
import type { LauncherMessage, RunOptions } from './run-command.driver.ts';

/** The cluster did not come up; the message says why, as far as its log tells. */
export class StartError extends Error {
  override readonly name = 'StartError';
}

/** Starts a cluster in the background, waits until its nodes are ready, and says what to try. */
export async function up(root: string, options: UpOptions, say: (line: string) => void): Promise<void> {
  const layout = clusterLayout(root);
  const place = placeOf(layout);
  if (await isRunning(layout)) {
    const [status, down] = [commandOn(place, 'status'), commandOn(place, 'down')];
    throw new StartError(`a cluster is running from ${root} already; ${status} shows it, ${down} stops it`);
  }
  // What is wrong with it is better said here than in a log.
  etcdChoice(options);
  const containers = chooseContainers(options, say);
  const started = performance.now();
  for (const folder of [layout.logs, dirname(layout.adminSocket)]) mkdirSync(folder, { recursive: true, mode: 0o700 });
  if (containers === 'runc') await ensureExampleImages(layout);
  await launch(root, layout, { ...options, containers }, say);
  const simulated = containers === 'simulated';
  say(greeting({ ...place, tookMs: Math.round(performance.now() - started), mode: modeOf(options), simulated }));
}

/** Where the cluster is, seen from here. */
function placeOf({ root, kubeconfig, logs }: ClusterLayout): Omit<GreetingFacts, 'tookMs' | 'mode' | 'simulated'> {
  const currentFolder = process.cwd();
  const isInstalled = installedPrograms(currentFolder, 'orrery').some((path) => existsSync(path));
  const program = isInstalled ? ['npx', 'orrery'] : [fileURLToPath(new URL('../../bin/orrery.js', import.meta.url))];
  const manifest = fileURLToPath(new URL('../../../../k8s-manifests/examples/hello.yaml', import.meta.url));
  const example = existsSync(manifest) ? manifest : undefined;
  return { dataFolder: root, kubeconfig, logs, currentFolder, program, example };
}

function modeOf({ bus, processes }: UpOptions): string {
  if (bus === 'memory') return 'in one process, without a broker';
  return processes ? 'each service its own process' : 'all services in one process';
}

async function isRunning(layout: ClusterLayout): Promise<boolean> {
  try {
    await askAdmin(layout.adminSocket, '/status');
    return true;
  } catch (error) {
    if (error instanceof NotRunningError) return false;
    throw error;
  }
}

/** The images of the example, from the machine's own busybox, so that the first session needs no registry. */
async function ensureExampleImages(layout: ClusterLayout): Promise<void> {
  const files = await busyboxFiles();
  for (const recipe of helloImages(files)) await storeArchive(buildImage(recipe), recipe.reference, layout.archives);
}

/** Runs `orrery run` as a process of its own and resolves when its cluster is ready. Says what it waits for where that takes long. */
async function launch(
  root: string,
  layout: ClusterLayout,
  options: RunOptions,
  say: (line: string) => void,
): Promise<void> {
  const main = fileURLToPath(new URL('../programs/orrery.js', import.meta.url));
  const output = layout.logFile('launcher');
  const file = openSync(output, 'w', 0o600);
  const child = spawn(process.execPath, [main, 'run', '--data', root, ...argumentsOf(options)], {
    detached: true,
    stdio: ['ignore', file, file, 'ipc'],
  });
  const said = new Set<string>();
  await new Promise<void>((resolve, reject) => {
    child.on('message', (message: LauncherMessage) => {
      if (message === 'ready') return resolve();
      for (const obstacle of message.obstacles.filter((one) => !said.has(one))) say(`waiting for ${obstacle}`);
      for (const obstacle of message.obstacles) said.add(obstacle);
    });
    child.once('error', reject);
    child.once('exit', () => reject(new StartError(reasonFrom(output))));
  });
  child.disconnect();
  child.unref();
}

function argumentsOf(options: RunOptions): string[] {
  return [
    ...['--bus', options.bus],
    ...['--containers', options.containers],
    ...['--nodes', String(options.nodes)],
    ...(options.storage === undefined
      ? ['--storage-replicas', String(options.storageReplicas)]
      : ['--storage', options.storage]),
    ...(options.etcdPort === undefined ? [] : ['--etcd-port', String(options.etcdPort)]),
    ...['--port', String(options.port)],
    ...(options.controllerManagerPort === undefined
      ? []
      : ['--controller-manager-port', String(options.controllerManagerPort)]),
    ...(options.schedulerPort === undefined ? [] : ['--scheduler-port', String(options.schedulerPort)]),
    ...(options.processes ? ['--processes'] : []),
    ...['--cluster-dns', (options.clusterDns ?? []).join()],
    ...['--runtime-config', (options.runtimeConfig ?? []).join()],
    ...['--enable-admission-plugins', (options.admission?.enable ?? []).join()],
    ...['--disable-admission-plugins', (options.admission?.disable ?? []).join()],
    ...Object.entries(options.apiFiles ?? {}).flatMap(([flag, file]) => [`--${flag}`, file]),
    ...(options.auditPolicy === undefined ? [] : ['--audit-policy', options.auditPolicy]),
    ...(options.schedulerConfig === undefined ? [] : ['--scheduler-config', options.schedulerConfig]),
    ...(options.schedulerPlugins ?? []).flatMap((plugin) => ['--scheduler-plugin', plugin]),
  ];
}

function reasonFrom(output: string): string {
  const text = readFileSync(output, 'utf8').trim();
  return text === '' ? 'the cluster ended while it started' : text.replace(/^orrery: /, '');
}
