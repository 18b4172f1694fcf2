import { execFileSync } from 'node:child_process';
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { ORRERY_VERSION } from '@orrery/service';
import { type Outcome, run, succeeded } from '../../test/support/orrery-command.ts';
import { packedOnce } from '../pack/packed-once.ts';
import { MarkdownPage, repository } from './markdown-page.ts';
import { matchesOutput, parseTranscript, type TranscriptStep } from './transcript.ts';

/** Runs a command line somewhere, such as in a network namespace. */
type Runner = (command: readonly string[], timeoutMs: number) => Promise<Outcome>;

const separator = '\u001e';
/** A first Go build compiles client-go. */
export const pageTimeoutMs = 1_200_000;

/** Root gives up its user ID and capabilities, and keeps its caches of packages. */
const unprivileged: Runner = (command, timeoutMs) => {
  const prefix = process.getuid?.() === 0 ? ['unshare', '--map-user=65534', '--map-group=65534'] : [];
  return run('env', [...prefix, ...command], { env: process.env, timeoutMs });
};

/** Somebody who follows the manual, with an empty directory and the tarball in their home directory. */
export class Reader {
  readonly home = mkdtempSync(join(tmpdir(), 'orrery-reader-'));
  readonly directory = join(this.home, 'project');

  constructor(private readonly runner = unprivileged) {
    mkdirSync(this.directory);
  }

  /** Types the page's `console` blocks into one shell. Returns the steps that fail, or print something else than the page shows. */
  async follow(path: string, env: object = {}): Promise<(TranscriptStep & { actual: string })[]> {
    const steps = new MarkdownPage(path).blocks('console').flatMap(parseTranscript);
    if (steps.length === 0) throw new Error(`${path} has no commands`);
    cpSync(await packedOnce(), join(this.home, `orrery-${ORRERY_VERSION}.tgz`));
    const typed = steps.map(({ command }) => `${command}\n[ $? = 0 ] || exit 1; printf '${separator}'`);
    // To a file: a process left in the background would keep a pipe open.
    const { exitCode, stderr } = await this.shell(['exec > ~/output 2>&1', ...typed].join('\n'), env);
    if (stderr !== '') throw new Error(stderr);
    const outputs = stripVTControlCharacters(readFileSync(join(this.home, 'output'), 'utf8')).split(separator);
    const failedAt = exitCode === 0 ? -1 : outputs.length - 1;
    return steps
      .slice(0, outputs.length)
      .map((step, index) => ({ ...step, actual: outputs[index] ?? '' }))
      .filter(({ output, actual }, index) => index === failedAt || !matchesOutput(output, actual));
  }

  /** Without the checkout's `orrery` on `PATH`. */
  shell(script: string, env: object = {}): Promise<Outcome> {
    const path = (process.env.PATH ?? '')
      .split(delimiter)
      .filter((one) => one !== join(repository, 'node_modules/.bin'));
    const variables = {
      HOME: this.home,
      TMPDIR: this.home,
      PATH: path.join(delimiter),
      NODE_OPTIONS: '',
      npm_config_userconfig: process.env.npm_config_userconfig ?? join(homedir(), '.npmrc'),
      npm_config_cache: process.env.npm_config_cache ?? join(homedir(), '.npm'),
      npm_config_prefer_offline: true,
      npm_config_audit: false,
      npm_config_update_notifier: false,
      ...env,
    };
    const assignments = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    return this.runner(['env', ...assignments, 'sh', '-c', `cd ~/project\n${script}`], pageTimeoutMs);
  }

  /** Stops the clusters that a failed step has left, and removes the home directory. */
  async leave(): Promise<void> {
    for (const data of globSync(['.orrery', '*/.orrery'], { cwd: this.directory }))
      succeeded(await this.shell('node_modules/.bin/orrery down --data "$DATA"', { DATA: data }));
    rmSync(this.home, { recursive: true, force: true });
  }
}

/** This user's settings and caches of Go, for a reader with another home directory. `go vet` would analyze every dependency. */
export function goEnvironment(): object {
  const names = ['GOCACHE', 'GOMODCACHE', 'GOENV', 'GOFLAGS'];
  const settings = JSON.parse(execFileSync('go', ['env', '-json', ...names], { encoding: 'utf8' }));
  return { ...settings, GOFLAGS: `${settings.GOFLAGS} -vet=off` };
}
