import { spawn } from 'node:child_process';
import { openSync, readFileSync } from 'node:fs';
import type { ClusterLayout, UnitStatus } from '@orrery/cluster/basics';
import { askAdmin } from '../admin/admin-socket.driver.ts';
import { timedOut } from '../admin/wait-timeout.ts';
import { argumentsOf } from '../cluster-options/run-arguments.ts';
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
  const remember = options.flags ? [`--remember=${JSON.stringify(options.flags)}`] : [];
  const args = ['run', ...argumentsOf(options), ...remember, ...(owner ? [`--owner=${owner}`] : [])];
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

function reasonFrom(output: string): string {
  const text = readFileSync(output, 'utf8').trim();
  return text === '' ? 'the cluster exited during startup' : text.replace(/^orrery: /, '');
}
