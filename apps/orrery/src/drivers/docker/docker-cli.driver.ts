import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { engineProblem } from './engine-problems.ts';

/** Podman's `docker` command prints it each time. */
const podmanNotice = /^Emulate Docker CLI using podman.*$/m;

/** The `docker` command is missing, or has failed. The message has the cure where one is known. */
export class DockerError extends Error {
  override readonly name = 'DockerError';
  constructor(
    readonly stderr: string,
    message = engineProblem(stderr, process.platform),
  ) {
    super(message);
  }
}

/** The user's `docker` command, which chooses the engine by `DOCKER_HOST` or its context. */
export function spawnDocker(
  args: readonly string[],
  stdio: StdioOptions,
  { ignoresTerminal = false } = {},
): ChildProcess {
  // On Windows, a detached process has no console, so each of its children would open one.
  const detached = ignoresTerminal && process.platform !== 'win32';
  // A cluster cannot run under emulation.
  const env = { ...process.env, DOCKER_DEFAULT_PLATFORM: undefined };
  return spawn('docker', args, { stdio, env, windowsHide: true, detached });
}

/** Resolves with the standard output, trimmed. Throws `DockerError`, also after `timeoutMs`. */
export async function docker(args: readonly string[], timeoutMs?: number): Promise<string> {
  const child = spawnDocker(args, ['ignore', 'pipe', 'pipe']);
  const finished = Promise.all([text(child.stdout as Readable), succeeded(child)]);
  const [output] = await (timeoutMs === undefined ? finished : within(timeoutMs, child, finished));
  return output.trim();
}

function within<T>(timeoutMs: number, child: ChildProcess, finished: Promise<T>): Promise<T> {
  const late = `the Docker engine has not responded within ${timeoutMs / 1000} s; restart it, or check DOCKER_HOST and docker context`;
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      child.kill('SIGKILL');
      // Its own children, such as ssh, may keep them open.
      for (const stream of child.stdio) stream?.destroy();
      reject(new DockerError('', late));
    }, timeoutMs);
    finished.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** For a `docker` command whose standard error is a pipe. Throws `DockerError`. */
export async function succeeded(child: ChildProcess): Promise<void> {
  const exited = new Promise<number | null>((resolve, reject) => {
    child.once('exit', resolve).once('error', ({ code, message }: NodeJS.ErrnoException) => {
      const advice = 'install Docker Desktop or Docker Engine: https://docs.docker.com/get-docker/';
      reject(new DockerError(message, code === 'ENOENT' ? `there is no docker command on PATH; ${advice}` : undefined));
    });
  });
  const [exitCode, errors] = await Promise.all([exited, text(child.stderr as Readable)]);
  if (exitCode !== 0)
    throw new DockerError(errors.replace(podmanNotice, '').trim() || `exited with ${exitCode ?? child.signalCode}`);
}

/** For `catch`: `undefined` where the engine has no such container, volume or image. */
export function unlessMissing(error: unknown): undefined {
  const missing = /no such (container|volume|image|object)|image not known/i;
  if (error instanceof DockerError && missing.test(error.stderr)) return undefined;
  throw error;
}
