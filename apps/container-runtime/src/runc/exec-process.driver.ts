import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { CriError } from '@orrery/cri';
import { exitCodeOf, type Processes, type StreamedProcess, type StreamingProcesses } from '@orrery/runtime';
import type { ExecCommand, ProcessIo } from '../cri-service/runtime-driver.ts';
import { exists } from '../files/exists.driver.ts';
import { shellQuoted } from '../pod-faults/network-commands.ts';
import type { Runc } from './container-process.driver.ts';
import { lastRuncError } from './container-shim.ts';
import type { OciProcess } from './oci-spec.ts';
import { resizeTerminal } from './terminal.driver.ts';

export interface ExecOptions {
  readonly containerId: string;
  readonly folder: string;
  /** Unique in the folder. */
  readonly name: string;
  readonly command: ExecCommand;
}

/** Runs a command in a container and resolves with its exit code. */
export async function execInContainer(
  runc: Runc,
  processes: StreamingProcesses,
  options: ExecOptions,
  io: ProcessIo,
  signal: AbortSignal,
): Promise<number> {
  const { containerId, folder, name, command } = options;
  const file = (kind: string) => join(folder, `exec-${name}.${kind}`);
  const spec = JSON.parse(await readFile(join(folder, 'bundle', 'config.json'), 'utf8')) as { process: OciProcess };
  const env = command.tty ? [...spec.process.env, 'TERM=xterm'] : spec.process.env;
  await writeFile(file('json'), JSON.stringify({ ...spec.process, env, args: command.argv, terminal: command.tty }));
  const args = [
    '--root',
    runc.stateFolder,
    '--log',
    file('log'),
    '--log-format',
    'json',
    'exec',
    '--pid-file',
    file('pid'),
    '--process',
    file('json'),
    containerId,
  ];
  let kill = (): void => undefined;
  try {
    const child = command.tty
      ? await processes.stream('script', ['-qefc', [runc.path, ...args].map(shellQuoted).join(' '), '/dev/null'])
      : await processes.stream(runc.path, args);
    kill = () => void killInside(processes, file('pid'), child);
    signal.addEventListener('abort', kill, { once: true });
    if (signal.aborted) kill();
    void resizeEach(processes, child, io);
    const exitCode = await connect(child, io);
    const started = await exists(file('pid'));
    if (started || signal.aborted) return exitCode;
    const why = lastRuncError(await readFile(file('log'), 'utf8').catch(() => '')) ?? `exit code ${exitCode}`;
    throw new CriError(
      'unknown',
      `failed to exec in container: failed to start exec "${name}": OCI runtime exec failed: ${why}: unknown`,
    );
  } finally {
    signal.removeEventListener('abort', kill);
    for (const kind of ['json', 'log', 'pid']) await rm(file(kind), { force: true });
  }
}

async function connect(child: StreamedProcess, io: ProcessIo): Promise<number> {
  void feed(child, io);
  const outputs = Promise.all([drain(child.stdout, io.stdout?.bind(io)), drain(child.stderr, io.stderr?.bind(io))]);
  const exit = await child.exited;
  await outputs;
  return exitCodeOf(exit);
}

async function drain(from: Readable, to: ((chunk: Uint8Array) => Promise<void>) | undefined): Promise<void> {
  for await (const chunk of from) await to?.(chunk as Uint8Array);
}

async function feed(child: StreamedProcess, { stdin }: ProcessIo): Promise<void> {
  // The program may end before its input does.
  child.stdin.on('error', () => {});
  for await (const chunk of stdin ?? []) {
    if (child.stdin.destroyed) return;
    if (!child.stdin.write(chunk))
      await new Promise<void>((resolve) => child.stdin.once('drain', resolve).once('close', resolve));
  }
  child.stdin.end();
}

async function resizeEach(processes: Processes, child: StreamedProcess, { resize }: ProcessIo): Promise<void> {
  for await (const size of resize ?? []) await resizeTerminal(processes, child.pid, size);
}

async function killInside(processes: Processes, pidFile: string, child: StreamedProcess): Promise<void> {
  const pid = await readFile(pidFile, 'utf8').catch(() => '');
  if (/^\d+$/.test(pid.trim())) await processes.run('kill', ['-KILL', pid.trim()]);
  child.kill('SIGKILL');
}
