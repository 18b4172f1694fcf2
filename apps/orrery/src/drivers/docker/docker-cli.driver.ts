import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { engineProblem } from './engine-problems.ts';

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
  return spawn('docker', args, { stdio, windowsHide: true, detached: ignoresTerminal && process.platform !== 'win32' });
}

/** Resolves with the standard output, trimmed. Throws `DockerError`. */
export async function docker(args: readonly string[]): Promise<string> {
  const child = spawnDocker(args, ['ignore', 'pipe', 'pipe']);
  const [output] = await Promise.all([text(child.stdout as Readable), succeeded(child)]);
  return output.trim();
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
  if (exitCode !== 0) throw new DockerError(errors.trim() || `exited with ${exitCode ?? child.signalCode}`);
}

/** For `catch`: `undefined` where the engine has no such container, volume or image. */
export function unlessMissing(error: unknown): undefined {
  if (error instanceof DockerError && /no such (container|volume|image|object)/i.test(error.stderr)) return undefined;
  throw error;
}
