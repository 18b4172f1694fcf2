import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { onProcessEnd } from '@orrery/cluster/basics';
import { plainLines } from '@orrery/runtime';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions, lifetimeWith, readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { ownCommand, ownRoot } from '../../host/own-package.ts';
import { sudoCaller } from '../../host/sudo.driver.ts';
import type { ResolvedOptions } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { type GreetingFacts, greeting, installedPrograms } from './greeting.ts';

/** A cluster that has come up. */
export interface Started {
  readonly cluster: Cluster;
  readonly tookMs: number;
  readonly pid: number | undefined;
  readonly owner: number | undefined;
  /** In the user's kubeconfig. */
  readonly context: string | undefined;
  readonly dashboard?: string | undefined;
  /** The images that run local binaries. */
  readonly run?: unknown;
  /** Of the file that it came from. */
  readonly snapshot?: string | undefined;
  /** With `--driver docker`. */
  readonly container?: string;
}

/** Prints the result of `orrery up`. With `stays`, it resolves on Ctrl-C, or when somebody else has stopped the cluster's process. */
export async function announce(
  { cluster, tookMs, pid, owner, context, dashboard, run, snapshot, container }: Started,
  stays: boolean,
  terminal: Terminal,
): Promise<'signal' | 'stopped' | undefined> {
  const ending = stays && pid !== undefined ? stayUntilSignal(pid) : undefined;
  const { name, root: data, kubeconfig } = cluster;
  const options = lastOptions(cluster) as ResolvedOptions;
  const { port, kubernetesVersion: version } = options;
  const text = greeting({
    ...placeOf(cluster),
    tookMs,
    mode: [version && `Kubernetes ${version}`, modeOf(options), container && 'in Docker'].filter(Boolean).join(', '),
    simulated: options.containers === 'simulated',
    isRootless: process.getuid?.() !== 0 || container !== undefined,
    isInContainer: container !== undefined,
    dashboard,
  });
  const server = `https://127.0.0.1:${port}`;
  terminal.result(
    { name, server, port, kubeconfig, context, data, pid, owner, dashboard, run, snapshot, container },
    plainLines(text).replace('ready', terminal.paint('green', 'ready')),
    ...(snapshot === undefined ? [] : [`It has the snapshot ${snapshot}, to which orrery snapshot restore resets it.`]),
    ...(owner === undefined ? [] : [ending ? 'Press Ctrl-C to stop it.' : `It stops when process ${owner} exits.`]),
  );
  return ending;
}

/** Answers the name of the context. */
export async function mergeKubeconfig(cluster: Cluster, terminal: Terminal): Promise<string> {
  const former = readRecord(cluster.root).lifetime?.merged;
  const merged = await (await import('../../host/kubeconfig/user-kubeconfig.driver.ts')).merge(cluster, former);
  await updateRecord(cluster.root, lifetimeWith(cluster.root, { merged }));
  terminal.note(`${merged.context} is now the current context of ${merged.file}`);
  const { KUBECONFIG } = process.env;
  if (KUBECONFIG && KUBECONFIG !== merged.file) terminal.warn(`kubectl reads ${KUBECONFIG} until you unset KUBECONFIG`);
  return merged.context;
}

function stayUntilSignal(pid: number): Promise<'signal' | 'stopped'> {
  return new Promise((resolve) => {
    onProcessEnd(pid, () => resolve('stopped'));
    for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => resolve('signal'));
  });
}

/** Where the cluster is, seen from here. */
export function placeOf({
  name,
  root,
  kubeconfig,
  logs,
}: Cluster): Omit<GreetingFacts, 'tookMs' | 'mode' | 'simulated'> {
  const currentFolder = process.cwd();
  const isWindows = process.platform === 'win32';
  const places = ['orrery', 'orrery-cli'].flatMap((program) => installedPrograms(currentFolder, program));
  const program = places.some((path) => existsSync(path))
    ? ['npx', '--no-install', 'orrery']
    : [...(isWindows ? ['node'] : []), ownCommand];
  const manifest = join(ownRoot, 'k8s-manifests/examples/hello.yaml');
  const example = existsSync(manifest) ? manifest : undefined;
  return {
    name,
    dataFolder: root,
    kubeconfig,
    logs,
    currentFolder,
    program,
    example,
    isWindows,
    isSudo: sudoCaller() !== undefined,
  };
}

function modeOf({ bus, processes, nodeProcesses, topology, natsUrl }: ResolvedOptions): string {
  if (topology) return 'the control plane as on three machines';
  if (bus === 'memory') return 'in one process, without a broker';
  const separate =
    nodeProcesses === 'shared' ? 'separate services, with one process for all nodes' : 'each service its own process';
  return `${processes ? separate : 'all services in one process'}, on ${natsUrl ? 'your NATS' : 'NATS'}`;
}
