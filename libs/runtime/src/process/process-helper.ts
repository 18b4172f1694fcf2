/**
 * The program behind `HelperProcesses`: starts programs for its parent, which has more memory and less time. Ends with its parent, however
 * that ends, and takes the programs along that were not started to outlive it. Loads next to nothing, so that forking it is cheap.
 */
import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync } from 'node:fs';
import type { Socket } from 'node:net';
import { dirname } from 'node:path';
import { errorMessage } from '../text/error-message.ts';
import type { HelperAnswer, HelperRequest, HelperTarget } from './helper-messages.ts';
import { exitOf, started } from './node-child.ts';
import { CommandNotFoundError } from './processes.ts';
import { connectStream, removeExchange } from './stream-exchange.ts';
import { runProcess } from './system-processes.ts';

const exchangePath = process.argv[2] ?? '';
/** What runs, by the id of its request. */
const running = new Map<number, { readonly detached: boolean; kill(signal: NodeJS.Signals): void }>();

process.on('message', (request: HelperRequest) => void take(request));
process.on('disconnect', () => {
  for (const program of running.values()) if (!program.detached) program.kill('SIGKILL');
  removeExchange(exchangePath);
  process.exit(0);
});
// Signals that reach the whole group are for the parent, which needs us to stop in order.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => undefined);

async function take(request: HelperRequest): Promise<void> {
  try {
    if (request.kind === 'kill') running.get(request.id)?.kill(request.signal);
    else if (request.kind === 'run') await run(request);
    else await start(request);
  } catch (error) {
    const message = errorMessage(error);
    answer({ kind: 'refused', id: request.id, notFound: error instanceof CommandNotFoundError, message });
  } finally {
    if (request.kind !== 'kill') running.delete(request.id);
  }
}

async function run({ id, command, args, options }: Extract<HelperRequest, { kind: 'run' }>): Promise<void> {
  const unwanted = new AbortController();
  running.set(id, { detached: false, kill: () => unwanted.abort() });
  const runOptions = { ...options, signal: unwanted.signal };
  const result = await runProcess(command, args, runOptions, (pid) => answer({ kind: 'started', id, pid }));
  answer({ kind: 'ran', id, result });
}

async function start(request: Extract<HelperRequest, { kind: 'spawn' }>): Promise<void> {
  const { id, command, args, cwd, env, detached } = request;
  const targets: OpenTarget[] = [];
  try {
    for (const [stream, target] of request.stdio.entries()) targets.push(await openTarget(target, id, stream));
    const child = spawn(command, args, { cwd, env, detached, stdio: targets.map(({ stdio }) => stdio) });
    const exited = exitOf(child, 'exit');
    await started(child, command);
    running.set(id, { detached, kill: (signal) => void child.kill(signal) });
    answer({ kind: 'started', id, pid: child.pid ?? 0 });
    for (const { release } of targets.splice(0)) release();
    answer({ kind: 'exited', id, exit: await exited });
  } finally {
    for (const { release } of targets) release();
  }
}

interface OpenTarget {
  readonly stdio: 'ignore' | 'inherit' | number | Socket;
  /** Closes our side; the program has its own. */
  release(): void;
}

async function openTarget(target: HelperTarget, id: number, stream: number): Promise<OpenTarget> {
  if (target === 'stream') {
    const socket = await connectStream(exchangePath, id, stream);
    return { stdio: socket, release: () => void socket.destroy() };
  }
  if (typeof target === 'string') return { stdio: target, release: () => undefined };
  mkdirSync(dirname(target.file), { recursive: true });
  const descriptor = openSync(target.file, 'a', 0o600);
  return { stdio: descriptor, release: () => closeSync(descriptor) };
}

function answer(message: HelperAnswer): void {
  // Without a parent, `disconnect` follows and ends us.
  if (process.connected) process.send?.(message, () => undefined);
}
