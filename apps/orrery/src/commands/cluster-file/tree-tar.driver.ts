import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { findProgram } from '@orrery/runtime';
import { paxArchive, readTar } from '@orrery/runtime/tar';
import { spawnInUserNamespace } from '../../host/rootless/user-namespace.driver.ts';
import { ClusterFileError } from './file-format.ts';
import { checkedTree, type TreeRules } from './tree-check.ts';

/** Node cannot read holes or extended attributes, so GNU tar does. ACLs and file capabilities are attributes, whose IDs the kernel translates. */
const tarFlags = ['-f-', '--blocking-factor=128', '--numeric-owner', '--xattrs', '--xattrs-include=*'];
const errorBytesMax = 4096;

/** These directories as one tar archive, with the owners that containers see. Throws `ClusterFileError`. */
export async function* packTrees(paths: readonly string[]): AsyncGenerator<Uint8Array> {
  const members = paths
    .toSorted((a, b) => (basename(a) < basename(b) ? -1 : 1))
    .flatMap((path) => [`--directory=${dirname(path)}`, `--add-file=${basename(path)}`]);
  const flags = ['--format=posix', '--pax-option=delete=atime,delete=ctime', '--sort=name', '--sparse', '--no-unquote'];
  const quiet = ['--warning=no-file-changed', '--warning=no-file-ignored'];
  const tar = await start('>&3', ['tar', '--create', ...tarFlags, ...flags, ...quiet, ...members]);
  try {
    yield* tar.data;
    const { exitCode, problem } = await tar.result;
    // 1 and silence: a fork has linked a file meanwhile, which changes its ctime.
    if (exitCode > 1 || problem !== '') throw new ClusterFileError(problem || `tar exited with ${exitCode}`);
  } finally {
    tar.data.destroy();
    await tar.result;
  }
}

/** Unpacks what `packTrees` wrote into a new directory. Returns warnings. Throws `ClusterFileError`, and the errors of `readTar`. */
export async function unpackTrees(
  archive: AsyncIterable<Uint8Array>,
  folder: string,
  rules: TreeRules,
  signal: AbortSignal,
): Promise<string[]> {
  mkdirSync(folder, { recursive: true });
  const devices = { count: 0, first: '' };
  const entries = checkedTree(readTar(archive, { encoding: 'latin1' }), rules, (path) => {
    if (devices.count++ === 0) devices.first = path;
  });
  const flags = ['--read-full-records', '--same-owner', '--same-permissions', '--warning=no-timestamp'];
  const tar = await start('<&3', ['tar', '--extract', ...tarFlags, ...flags, `--directory=${folder}`]);
  // It would go on to the end of the archive, to fail for each file.
  tar.child.stderr?.on(
    'data',
    (text) => /No space left|quota exceeded/.test(String(text)) && tar.child.kill('SIGKILL'),
  );
  let fault: unknown;
  async function* checked(): AsyncGenerator<Uint8Array> {
    try {
      yield* paxArchive(entries);
    } catch (error) {
      fault = error;
    }
  }
  const isWritten = await pipeline(checked, tar.data, { signal }).then(
    () => true,
    () => false,
  );
  const { exitCode, problem } = await tar.result;
  signal.throwIfAborted();
  if (fault) throw fault;
  if (exitCode !== 0 || !isWritten) throw new ClusterFileError(withAdvice(problem) || `tar exited with ${exitCode}`);
  return [
    ...(devices.count > 0 ? [`${devices.count} device nodes were left out, such as ${devices.first}`] : []),
    ...(problem === '' ? [] : [problem]),
  ];
}

/** As `cp -a`. Throws `ClusterFileError`. */
export async function copyTree(from: string, to: string, signal: AbortSignal): Promise<void> {
  mkdirSync(dirname(to), { recursive: true });
  const copy = await start('', ['cp', '-aT', '--reflink=auto', from, to], { signal });
  copy.data.destroy();
  const { exitCode, problem } = await copy.result;
  signal.throwIfAborted();
  if (exitCode !== 0) throw new ClusterFileError(problem || `cp exited with ${exitCode}`);
}

/** Runs a command as the root of the cluster's containers. Its data pass through descriptor 3, because a user namespace is set up over the standard ones. */
async function start(redirection: string, command: readonly string[], more: SpawnOptions = {}) {
  // After `kill -9`, nothing may write to the directory that a retry deletes.
  const mortal = findProgram('setpriv') ? ['setpriv', '--pdeathsig=KILL'] : [];
  const script = ['-c', `exec "$@" ${redirection}`, 'sh', ...mortal, ...command];
  const env = { ...process.env, LC_ALL: 'C', TAR_OPTIONS: undefined };
  const options: SpawnOptions = { ...more, env, stdio: ['pipe', 'pipe', 'pipe', 'pipe'] };
  const child =
    process.getuid?.() === 0
      ? spawn('sh', script, options)
      : (await spawnInUserNamespace(['sh', ...script], options)).child;
  return { child, data: child.stdio[3] as Readable & Writable, result: resultOf(child) };
}

/** `problem` is the first line of the error output. */
async function resultOf(child: ChildProcess): Promise<{ exitCode: number; problem: string }> {
  let errors = '';
  child.on('error', (error) => {
    errors += error.message;
  });
  const exited = new Promise<number>((resolve) =>
    child.on('exit', (code) => resolve(code ?? 128)).on('error', () => child.pid ?? resolve(127)),
  );
  for await (const text of child.stderr as Readable) if (errors.length < errorBytesMax) errors += text;
  return { exitCode: await exited, problem: errors.trim().split('\n')[0] ?? '' };
}

function withAdvice(problem: string): string {
  return problem.includes('Cannot change ownership') && process.getuid?.() !== 0
    ? `${problem}; widen your range in /etc/subuid and /etc/subgid`
    : problem;
}
