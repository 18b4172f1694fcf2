import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, watch } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathWithKubectl } from './kubectl-versions.ts';
import { type Outcome, repository, succeeded } from './orrery-command.ts';

export const orreryScript = join(repository, 'apps/orrery/bin/orrery.js');

/** A program that a test watches while it runs. */
export class Running {
  readonly ended: Promise<Outcome>;
  private readonly output = { stdout: '', stderr: '' };

  constructor(readonly child: ChildProcess) {
    for (const name of ['stdout', 'stderr'] as const) {
      child[name]?.setEncoding('utf8').on('data', (text: string) => {
        this.output[name] += text;
        child.emit('output');
      });
    }
    this.ended = once(child, 'close').then(([exitCode]) => ({ exitCode, ...this.output }));
  }

  /** The first match in its output; throws when the program ends without one. */
  async prints(pattern: RegExp): Promise<string> {
    for (;;) {
      const text = this.output.stdout + this.output.stderr;
      const [found] = pattern.exec(text) ?? [];
      if (found !== undefined) return found;
      if ('exitCode' in (await Promise.race([once(this.child, 'output'), this.ended])))
        throw new Error(`ended without ${pattern}: ${text}`);
    }
  }

  stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<Outcome> {
    this.child.kill(signal);
    return this.ended;
  }
}

/** A person with an empty home, in which temporary files stay too. */
export class User {
  readonly home = mkdtempSync(join(tmpdir(), 'orrery-home-'));
  private readonly started: Running[] = [];

  start(program: string, ...args: string[]): Running {
    const env = {
      PATH: pathWithKubectl(),
      GOGC: process.env.GOGC,
      HOME: this.home,
      TMPDIR: this.home,
      TERM: 'xterm',
      ORRERY: orreryScript,
    };
    const running = new Running(spawn(program, args, { cwd: this.home, env }));
    this.started.push(running);
    return running;
  }

  /** The standard output of a program that must succeed. */
  async run(program: string, ...args: string[]): Promise<string> {
    return succeeded(await this.start(program, ...args).ended);
  }

  orrery(...args: string[]): Promise<string> {
    return this.run(orreryScript, ...args);
  }

  /** Ends the user's programs and clusters, and removes the home. */
  async leave(): Promise<void> {
    for (const running of this.started.toReversed()) await running.stop();
    for (const { data } of JSON.parse(await this.orrery('list', '--json'))) await this.orrery('down', '--data', data);
    rmSync(this.home, { recursive: true, force: true });
  }
}

export async function untilRemoved(path: string): Promise<void> {
  const watcher = watch(dirname(path)).unref();
  while (existsSync(path)) await once(watcher, 'change');
  watcher.close();
}
