import { spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  type ClusterLayout,
  type ClusterSpec,
  type ConfigFile,
  fieldEntries,
  heapEnvironment,
  withAbsolutePaths,
  withFixedMmapThreshold,
} from '@orrery/cluster/basics';
import { FileDisk } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { timedOut, WaitTimeoutError } from '../../channels/admin/wait-timeout.ts';
import { configFileOf } from '../../data-directory/cluster-entries.ts';
import type { NextStart } from '../../data-directory/cluster-record.ts';
import { handOver } from '../../data-directory/folder-owner.driver.ts';
import { fullDiskIn } from '../../data-directory/free-space.driver.ts';
import { updateRecord } from '../../data-directory/record-file.driver.ts';
import { ownProgram } from '../../host/own-package.ts';
import type { LauncherMessage } from '../../launcher/launcher-messages.ts';
import type { Terminal } from '../../terminal/terminal.ts';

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

/** Starts the launcher of a data directory, and resolves with its process ID when the cluster is ready. After a `WaitTimeoutError` the process still runs. */
export async function launch(
  layout: ClusterLayout,
  next: NextStart,
  deadline: Deadline,
  terminal: Terminal,
): Promise<number | undefined> {
  const spec = await withSecretsStored(layout.root, withAbsolutePaths(next.spec, '.'), next.takesOver);
  await updateRecord(layout.root, { next: { ...next, spec } });
  return launchCommand(layout, 'run', deadline, terminal, environmentOf(next));
}

/** The same for any command that sends `LauncherMessage`s. */
export async function launchCommand(
  layout: ClusterLayout,
  command: 'run' | 'run-relay',
  { timeoutMs, awaited, signal }: Deadline,
  terminal: Terminal,
  env = process.env,
): Promise<number | undefined> {
  signal?.throwIfAborted();
  mkdirSync(layout.logs, { recursive: true, mode: 0o700 });
  const output = layout.logFile('launcher');
  const file = openSync(output, 'w', 0o600);
  const child = spawn(process.execPath, [ownProgram, command, '--data', layout.root], {
    env,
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
function environmentOf({
  isWorker,
  spec: { nodeIps, processes, topology, bus, containers },
}: NextStart): NodeJS.ProcessEnv {
  // `tools/bundle/orrery-program.mjs` chooses the code and its cache by this.
  const profile = isWorker ? 'modules' : `${processes ? 'processes' : bus}-${containers}`;
  const env = { ...(process.env as Record<string, string>), ORRERY_LAUNCHER_PROFILE: profile };
  if (isWorker) return heapEnvironment('kubelet', env);
  if (processes) return withFixedMmapThreshold(env);
  return nodeIps && !topology ? heapEnvironment('apiserver', env) : env;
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
    const units = await askAdmin(adminSocket, ['status']).catch(() => []);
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
  // V8's own report, which is many lines of collections and addresses.
  if (written.includes('JavaScript heap out of memory'))
    return 'the cluster ran out of heap memory; start it with a larger NODE_OPTIONS=--max-old-space-size=MEGABYTES';
  const reasons = [written, killedBy && `the launcher was killed by ${killedBy}`, fullDiskIn(layout.root)];
  return reasons.filter(Boolean).join('\n') || 'the cluster exited during startup';
}

/** Secret and reloaded documents become files of the data directory: `config view` and backups know them only by their paths. */
async function withSecretsStored(root: string, spec: ClusterSpec, takesOver = false): Promise<ClusterSpec> {
  const paths: Record<string, string> = {};
  for (const [field, { flag, isSecret, isReloaded }] of fieldEntries) {
    const name = configFileOf(flag);
    const file = spec[field] as ConfigFile | undefined;
    if (!(isSecret || isReloaded) || file === join(root, name)) continue;
    if (typeof file !== 'object') {
      // The running launcher still needs the file, and stays if this command is killed.
      if (!takesOver) rmSync(join(root, name), { force: true });
      continue;
    }
    const { contentOf } = await import('@orrery/cluster/user-files');
    await new FileDisk(root).writeFile(name, contentOf(field, file));
    paths[field] = join(root, name);
  }
  return { ...spec, ...paths };
}
