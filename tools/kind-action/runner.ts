/** What the action's steps need of GitHub's runner. An action runs without an install, so they import only Node's modules. */
import { spawnSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';

export const kindFolder = join(process.env.RUNNER_TEMP ?? '.', 'orrery-kind');

/** The runner has applied the defaults of `action.yml`. */
export function input(name: string): string {
  return process.env[`INPUT_${name.toUpperCase()}`]?.trim() ?? '';
}

export function isOn(name: string): boolean {
  return input(name).toLowerCase() === 'true';
}

/** A failure that is no bug of the action. */
export class ActionError extends Error {
  override readonly name = 'ActionError';
}

/** Runs a step of the action. An `ActionError` fails it with an annotation instead of a stack trace. */
export function step(work: () => void): void {
  try {
    work();
  } catch (error) {
    if (!(error instanceof ActionError)) throw error;
    annotate('error', error.message);
    process.exitCode = 1;
  }
}

/** Returns the standard output. Throws `ActionError` if the command fails. */
export function run(program: string, ...args: string[]): string {
  const { error, status, signal, stdout } = spawnSync(program, args, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  if (error) throw new ActionError(`cannot run ${program}: ${error.message}`);
  if (status !== 0) throw new ActionError(`${[program, ...args].join(' ')} exited with ${status ?? signal}`);
  return stdout;
}

export function orrery(...args: string[]): string {
  return run(input('orrery'), ...args);
}

/** `kind VERB cluster`, with a flag for each of these inputs that is set. */
export function kind(verb: string, inputsByFlag: Readonly<Record<string, string>> = {}): void {
  const given = Object.entries({ name: 'cluster_name', kubeconfig: 'kubeconfig', ...inputsByFlag }).filter(([, name]) =>
    input(name),
  );
  run(join(kindFolder, 'kind'), verb, 'cluster', ...given.map(([flag, name]) => `--${flag}=${input(name)}`));
}

export function warn(text: string): void {
  annotate('warning', text);
}

function annotate(level: 'warning' | 'error', text: string): void {
  process.stdout.write(`::${level}::${text.replace(/[%\r\n]/g, encodeURIComponent)}\n`);
}

export function append(file: 'GITHUB_PATH' | 'GITHUB_OUTPUT' | 'GITHUB_ENV', line: string): void {
  appendFileSync(process.env[file] ?? '', `${line}\n`);
}
