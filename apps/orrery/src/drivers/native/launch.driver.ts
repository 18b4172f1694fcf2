import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { type ClusterLayout, heapEnvironment, type UnitStatus } from '@orrery/cluster/basics';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { timedOut, WaitTimeoutError } from '../../channels/admin/wait-timeout.ts';
import { handOver } from '../../data-directory/folder-owner.driver.ts';
import { fullDiskIn } from '../../data-directory/free-space.driver.ts';
import { ownProgram } from '../../host/own-package.ts';
import type { LauncherMessage } from '../../launcher/launcher-messages.ts';
import type { RunOptions } from '../../launcher/run-cluster.driver.ts';
import { argumentsOf } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { withFilesStored } from './inline-files.driver.ts';

const progressIntervalMs = 300;

/** The cluster did not come up; the message says why, as far as its log tells. */
export class StartError extends Error {
  override readonly name = 'StartError';
}

/** How long a command waits for a launcher, and for what: `the cluster to be ready`. */
export interface Deadline {
  readonly timeoutMs: number;
  readonly awaited: string;
  /** Kills the launcher; the wait then fails with the signal's reason. */
  readonly signal?: AbortSignal;
}

/** Runs `orrery run` as a process of its own, and answers its id when the cluster is ready. Says what it waits for. After a `WaitTimeoutError` the process still runs. */
export async function launch(
  layout: ClusterLayout,
  options: RunOptions,
  owner: number | undefined,
  deadline: Deadline,
  terminal: Terminal,
): Promise<number | undefined> {
  const remember = options.flags ? [`--remember=${JSON.stringify(options.flags)}`] : [];
  const args = [
    'run',
    ...argumentsOf(await withFilesStored(layout.root, options)),
    ...remember,
    ...(owner ? [`--owner=${owner}`] : []),
  ];
  return launchCommand(layout, args, deadline, terminal);
}

/** The same for any command that sends `LauncherMessage`s. */
export async function launchCommand(
  layout: ClusterLayout,
  args: readonly string[],
  { timeoutMs, awaited, signal }: Deadline,
  terminal: Terminal,
): Promise<number | undefined> {
  signal?.throwIfAborted();
  const output = layout.logFile('launcher');
  const file = openSync(output, 'w', 0o600);
  const child = spawn(process.execPath, [ownProgram, ...args, '--data', layout.root], {
    env: environmentOf(args),
    detached: true,
    windowsHide: true,
    stdio: ['ignore', file, file, 'ipc'],
  });
  // FUSE and NFS keep an open file under a hidden name, so its directory could not be removed.
  closeSync(file);
  const kill = () => child.kill('SIGKILL');
  signal?.addEventListener('abort', kill);
  const report = reporter(terminal);
  const endProgress = terminal.isInteractive ? showProgress(layout, terminal) : undefined;
  let deadline: NodeJS.Timeout | undefined;
  let step = 'loading';
  await new Promise<void>((resolve, reject) => {
    deadline = setTimeout(async () => {
      const { obstacles } = await timedOut(awaited, timeoutMs, layout.adminSocket);
      // Early in an upgrade it is the old launcher that responds, and it lacks nothing.
      const known = obstacles.length > 0 ? obstacles : [`the new launcher: ${step}`];
      reject(new WaitTimeoutError(awaited, timeoutMs, known.concat(fullDiskIn(layout.root) ?? [])));
    }, timeoutMs);
    child.on('message', (message: LauncherMessage) => {
      if (signal?.aborted) return;
      if (message === 'ready') return resolve();
      if ('step' in message) step = message.step;
      report(message);
    });
    child.once('error', reject);
    child.once('exit', (_, killedBy) =>
      reject(signal?.aborted ? signal.reason : new StartError(exitReason(layout, killedBy))),
    );
  }).finally(() => {
    signal?.removeEventListener('abort', kill);
    clearTimeout(deadline);
    endProgress?.();
    handOver(layout.root);
  });
  child.disconnect();
  child.unref();
  return child.pid;
}

/** Workers and servers run for long, so they get the small heap of their busiest service. Separate processes would inherit a server's. */
function environmentOf(args: readonly string[]): NodeJS.ProcessEnv {
  const inherited = process.env as Record<string, string>;
  if (args[0] === 'run-node') return heapEnvironment('kubelet', inherited);
  const has = (flag: string) => args.some((word) => word.startsWith(`--${flag}`));
  return has('node-ip') && !has('processes') && !has('topology') ? heapEnvironment('apiserver', inherited) : inherited;
}

/** Prints each thing that a launcher reports, once. */
function reporter(terminal: Terminal): (message: Exclude<LauncherMessage, 'ready'>) => void {
  const said = new Set<string>();
  const say = (how: 'note' | 'warn', text: string): void => {
    if (!said.has(text)) terminal[how](text);
    said.add(text);
  };
  return (message) => {
    if ('warning' in message) say('warn', message.warning);
    else if ('step' in message) say('note', message.step);
    else if ('upgraded' in message) say('note', `${message.upgraded} runs the new version`);
    else for (const obstacle of message.obstacles) say('note', `waiting for ${obstacle}`);
  };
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

/** On a full disk the launcher cannot write its reason. */
function exitReason(layout: ClusterLayout, killedBy: string | null): string {
  const output = layout.logFile('launcher');
  const written = existsSync(output)
    ? readFileSync(output, 'utf8')
        .trim()
        .replace(/^orrery: /, '')
    : '';
  const reasons = [written, killedBy && `the launcher was killed by ${killedBy}`, fullDiskIn(layout.root)];
  return reasons.filter(Boolean).join('\n') || 'the cluster exited during startup';
}
