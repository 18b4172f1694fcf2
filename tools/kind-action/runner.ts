/** What the action's steps need of GitHub's runner. An action runs without an install, so they import only Node's modules. */
import { execFileSync } from 'node:child_process';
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

/** Returns the standard output. Throws if the command fails. */
export function run(program: string, ...args: string[]): string {
  return execFileSync(program, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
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
  process.stdout.write(`::warning::${text.replace(/[%\r\n]/g, encodeURIComponent)}\n`);
}

export function append(file: 'GITHUB_PATH' | 'GITHUB_OUTPUT' | 'GITHUB_ENV', line: string): void {
  appendFileSync(process.env[file] ?? '', `${line}\n`);
}
