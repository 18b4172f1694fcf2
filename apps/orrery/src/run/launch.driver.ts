import { spawn } from 'node:child_process';
import { openSync, readFileSync } from 'node:fs';
import type { ClusterLayout, UnitStatus } from '@orrery/cluster/basics';
import { askAdmin } from '../admin/admin-socket.driver.ts';
import { timedOut } from '../admin/wait-timeout.ts';
import { controlArguments } from '../cluster-options/control-options.ts';
import { recorderArguments } from '../cluster-options/history-options.ts';
import { logArguments } from '../cluster-options/log-options.ts';
import { releaseArguments } from '../cluster-options/release-options.ts';
import { ownProgram } from '../clusters/own-program.ts';
import { handOver } from '../data-folder/folder-owner.driver.ts';
import type { Terminal } from '../terminal/terminal.ts';
import type { LauncherMessage, RunOptions } from './run-command.driver.ts';

const progressIntervalMs = 300;

/** The cluster did not come up; the message says why, as far as its log tells. */
export class StartError extends Error {
  override readonly name = 'StartError';
}

/** How long a command waits for a launcher, and for what: `the cluster to be ready`. */
export interface Deadline {
  readonly timeoutMs: number;
  readonly awaited: string;
}

/** Runs `orrery run` as a process of its own, and answers its id when the cluster is ready. Says what it waits for. After a `WaitTimeoutError` the process still runs. */
export function launch(
  layout: ClusterLayout,
  options: RunOptions,
  owner: number | undefined,
  deadline: Deadline,
  terminal: Terminal,
): Promise<number | undefined> {
  const args = ['run', ...argumentsOf(options), ...(owner ? [`--owner=${owner}`] : [])];
  return launchCommand(layout, args, deadline, terminal);
}

/** The same for any command that sends `LauncherMessage`s. */
export async function launchCommand(
  layout: ClusterLayout,
  args: readonly string[],
  { timeoutMs, awaited }: Deadline,
  terminal: Terminal,
): Promise<number | undefined> {
  const output = layout.logFile('launcher');
  const file = openSync(output, 'w', 0o600);
  const child = spawn(process.execPath, [ownProgram, ...args, '--data', layout.root], {
    detached: true,
    windowsHide: true,
    stdio: ['ignore', file, file, 'ipc'],
  });
  const said = new Set<string>();
  const endProgress = terminal.isInteractive ? showProgress(layout, terminal) : undefined;
  let deadline: NodeJS.Timeout | undefined;
  await new Promise<void>((resolve, reject) => {
    deadline = setTimeout(() => timedOut(awaited, timeoutMs, layout.adminSocket).then(reject), timeoutMs);
    child.on('message', (message: LauncherMessage) => {
      if (message === 'ready') return resolve();
      if ('upgraded' in message) return terminal.note(`${message.upgraded} runs the new version`);
      for (const obstacle of message.obstacles.filter((one) => !said.has(one)))
        terminal.note(`waiting for ${obstacle}`);
      for (const obstacle of message.obstacles) said.add(obstacle);
    });
    child.once('error', reject);
    child.once('exit', () => reject(new StartError(reasonFrom(output))));
  }).finally(() => {
    clearTimeout(deadline);
    endProgress?.();
    handOver(layout.root);
  });
  child.disconnect();
  child.unref();
  return child.pid;
}

/** Keeps a line with the parts that are not ready, until the returned function is called. */
function showProgress({ adminSocket }: ClusterLayout, terminal: Terminal): () => void {
  let isShown = true;
  terminal.progress('starting');
  const timer = setInterval(async () => {
    // The socket is not there in the first moments; a failed start is told by the process's end.
    const units = await askAdmin<UnitStatus[]>(adminSocket, '/status').catch(() => []);
    const awaited = units.filter(({ healthy }) => !healthy).map(({ instance }) => instance);
    if (isShown && units.length > 0) terminal.progress(`waiting for ${awaited.join(', ') || 'the nodes to be Ready'}`);
  }, progressIntervalMs);
  return () => {
    isShown = false;
    clearInterval(timer);
    terminal.progress('');
  };
}

/** The flags with which `orrery run` has these options. */
export function argumentsOf(options: RunOptions): string[] {
  return [
    ...['--bus', options.bus],
    ...['--containers', options.containers],
    ...(options.simulatedBackends === undefined ? [] : ['--simulated-backends', options.simulatedBackends]),
    ...['--nodes', String(options.nodes)],
    ...(options.storage === undefined
      ? ['--storage-replicas', String(options.storageReplicas)]
      : ['--storage', options.storage]),
    ...(options.etcdPort === undefined ? [] : ['--etcd-port', String(options.etcdPort)]),
    ...releaseArguments(options),
    ...controlArguments(options),
    ...recorderArguments(options.recorder),
    ...logArguments(options.logs),
    ...['--port', String(options.port)],
    ...(options.controllerManagerPort === undefined
      ? []
      : ['--controller-manager-port', String(options.controllerManagerPort)]),
    ...(options.dashboardPort === undefined ? [] : ['--dashboard-port', String(options.dashboardPort)]),
    ...(options.schedulerPort === undefined ? [] : ['--scheduler-port', String(options.schedulerPort)]),
    ...(options.controllers === undefined ? [] : [`--controllers=${options.controllers.join()}`]),
    ...(options.terminatedPodGcThreshold === undefined
      ? []
      : [`--terminated-pod-gc-threshold=${options.terminatedPodGcThreshold}`]),
    ...(options.topology === undefined ? [] : ['--topology', options.topology]),
    ...(options.processes ? ['--processes'] : []),
    ...(options.nodeIps === undefined ? [] : [`--node-ip=${options.nodeIps.join()}`]),
    ...(options.cni === undefined ? [] : ['--cni', options.cni]),
    ...(options.dualStack ? ['--dual-stack'] : []),
    ...(options.proxyMode === undefined ? [] : ['--proxy-mode', options.proxyMode]),
    ...(options.runtimeSocket === undefined ? [] : [`--container-runtime-endpoint=${options.runtimeSocket}`]),
    ...(options.kubeletConfig === undefined ? [] : [`--kubelet-config=${options.kubeletConfig}`]),
    ...(options.without === undefined ? [] : [`--without=${options.without.join()}`]),
    ...(options.cloudProvider === undefined ? [] : ['--cloud-provider', options.cloudProvider]),
    ...['--cluster-dns', (options.clusterDns ?? []).join()],
    ...['--runtime-config', (options.runtimeConfig ?? []).join()],
    ...['--enable-admission-plugins', (options.admission?.enable ?? []).join()],
    ...['--disable-admission-plugins', (options.admission?.disable ?? []).join()],
    ...Object.entries(options.apiFiles ?? {}).flatMap(([flag, file]) => [`--${flag}`, file]),
    ...(options.auditPolicy === undefined ? [] : ['--audit-policy', options.auditPolicy]),
    ...(options.otlpEndpoint === undefined ? [] : [`--otlp-endpoint=${options.otlpEndpoint}`]),
    ...(options.schedulerConfig === undefined ? [] : ['--scheduler-config', options.schedulerConfig]),
    ...(options.schedulerPlugins ?? []).flatMap((plugin) => ['--scheduler-plugin', plugin]),
  ];
}

function reasonFrom(output: string): string {
  const text = readFileSync(output, 'utf8').trim();
  return text === '' ? 'the cluster exited during startup' : text.replace(/^orrery: /, '');
}
