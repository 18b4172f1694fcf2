import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { type RootlessHost, systemProcesses } from '@orrery/runtime';
import { quoted } from '../../terminal/quoted.ts';
import { CommandError } from '../../terminal/terminal.ts';
import { mustRun } from '../network-commands.ts';
import { rootlessFacts } from '../rootless-facts.driver.ts';
import { idCount, idMapArguments } from '../subordinate-ids.ts';
import { cacheFolder } from '../user-cache.driver.ts';

/** The highest ID in a user namespace of root. */
export const rootIdMax = 2 ** 32 - 3;
/** A command that runs as root of a new user namespace. */
export interface NamespaceChild {
  readonly child: ChildProcess;
  /** With the exit code. */
  readonly exited: Promise<number>;
  /** Of its standard output; `undefined` at the end. */
  nextLine(): Promise<string | undefined>;
}

/** A process has capabilities only from its first `exec` after its IDs were mapped. The command is no argument, because systemd-run may expand the dollar signs in those. */
const awaitMapping = 'echo; read -r _ && eval "`printenv ORRERY_COMMAND`"';

/** With the user's subordinate IDs, or for root with all IDs unchanged. Standard input and output must be pipes. `prefix` is a command that executes the rest. */
export async function spawnInUserNamespace(
  command: readonly string[],
  options: SpawnOptions = {},
  prefix: readonly string[] = [],
): Promise<NamespaceChild> {
  const [program = '', ...args] = [...prefix, 'unshare', '--user', 'sh', '-c', awaitMapping];
  const env = {
    ...(options.env ?? process.env),
    ORRERY_COMMAND: `unset ORRERY_COMMAND; exec ${command.map(quoted).join(' ')}`,
  };
  const child = spawn(program, args, { ...options, env });
  const exited = new Promise<number>((resolve) =>
    child.on('exit', (code) => resolve(code ?? 1)).on('error', () => resolve(127)),
  );
  // Its exit reports the failure.
  child.stdin?.on('error', () => undefined);
  const lines = createInterface(child.stdout as Readable)[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string | undefined> => (await lines.next()).value;
  if ((await nextLine()) === undefined)
    throw new CommandError(`cannot create a user namespace: ${program} exited with ${await exited}`);
  try {
    if (process.getuid?.() === 0) keepIds(child);
    else await mapSubordinateIds(child);
  } catch (error) {
    child.kill('SIGKILL');
    throw error;
  }
  child.stdin?.write('\n');
  return { child, exited, nextLine };
}

async function mapSubordinateIds(child: ChildProcess): Promise<void> {
  const { uids, gids } = rootlessFacts();
  await Promise.all([
    mustRun(systemProcesses, ['newuidmap', `${child.pid}`, ...idMapArguments(process.getuid?.() ?? 0, uids)]),
    mustRun(systemProcesses, ['newgidmap', `${child.pid}`, ...idMapArguments(process.getgid?.() ?? 0, gids)]),
  ]);
}

/** All but the last: runc takes a namespace with every ID for the host's, and would insist on cgroups. */
function keepIds({ pid }: ChildProcess): void {
  const unchanged = (_: string, first: string, count: string) =>
    `${first} ${first} ${Math.min(Number(count), rootIdMax + 1)}`;
  for (const map of ['uid_map', 'gid_map'])
    writeFileSync(
      `/proc/${pid}/${map}`,
      readFileSync(`/proc/self/${map}`, 'utf8').replace(/(\d+) +\d+ +(\d+)/g, unchanged),
    );
}

/** Runs a command that handles files of containers, which belong to subordinate IDs. Throws its error output. */
export async function runInUserNamespace(command: readonly string[]): Promise<void> {
  const { child, exited } = await spawnInUserNamespace(command);
  const [errors, exitCode] = await Promise.all([text(child.stderr as Readable), exited]);
  if (exitCode !== 0) throw new CommandError(errors.trim().split('\n')[0] || `${command[0]} exited with ${exitCode}`);
}

/** For the processes in a user namespace of `spawnInUserNamespace`. */
export function describeHost(socket: string, hasCgroups: boolean): RootlessHost {
  const { uids, gids } = rootlessFacts();
  const isRoot = process.getuid?.() === 0;
  return {
    socket,
    hasCgroups,
    uidMax: isRoot ? rootIdMax : idCount(uids),
    gidMax: isRoot ? rootIdMax : idCount(gids),
    imageCache: cacheFolder('images'),
  };
}
