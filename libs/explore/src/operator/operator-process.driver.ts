import type { ChildProcess } from 'node:child_process';
import { familyOf, isRunnable, killFamily, Reaper, spawnCommand } from '@orrery/runtime';
import type { Launch } from './operator-home.driver.ts';
import type { OperatorLife } from './operator-life.ts';
import { OperatorOutput } from './operator-output.ts';

/** For the output of a process that has exited, whose pipes a descendant may hold open. */
const lastOutputMs = 1000;
/** For when this process and its parent are both killed. */
const reaper = new Reaper();

/** One life of the operator, with all that it forks. None of it outlives this process. */
export class OperatorProcess implements OperatorLife {
  readonly output = new OperatorOutput();
  failure: string | undefined;
  isKilled = false;
  private family: number[] | undefined;
  private readonly ended: Promise<void>;
  private readonly killAll = (): void => killFamily(this.directory, this.child.pid);

  static start({ command, wrapper = [], env, directory }: Launch, log: (text: string) => void): OperatorProcess {
    const [binary = '', ...args] = [...wrapper, ...command];
    return new OperatorProcess(
      spawnCommand(binary, args, { env, detached: true, windowsHide: true, stdio: ['ignore', 'pipe', 'pipe'] }),
      directory,
      log,
    );
  }

  private constructor(
    private readonly child: ChildProcess,
    private readonly directory: string,
    log: (text: string) => void,
  ) {
    process.on('exit', this.killAll);
    reaper.watch(this, child.pid && -child.pid);
    for (const stream of [child.stdout, child.stderr])
      stream
        ?.setEncoding('utf8')
        .on('data', log)
        .on('data', (text: string) => this.output.add(text));
    this.ended = this.end().then((failure) => {
      process.off('exit', this.killAll);
      reaper.watch(this, undefined);
      if (!this.isKilled) this.failure = failure;
    });
  }

  get pids(): readonly number[] {
    this.family ??= familyOf(this.directory);
    return this.family;
  }

  get isComputing(): boolean {
    return this.pids.some(isRunnable);
  }

  kill(): Promise<void> {
    if (!this.isKilled && this.child.exitCode === null && this.child.signalCode === null) {
      this.isKilled = true;
      this.killAll();
    }
    return this.ended;
  }

  private end(): Promise<string> {
    const { child } = this;
    return new Promise((resolve) => {
      child.on('error', ({ code, message }: NodeJS.ErrnoException) => {
        resolve(
          code === 'ENOENT' ? 'was not found' : code === 'EACCES' ? 'is not executable' : `cannot be run: ${message}`,
        );
      });
      child.on('exit', (status, signal) => {
        if (!this.isKilled) this.killAll();
        const done = () => resolve(signal ? `is terminated by ${signal}` : `exits with status ${status}`);
        child.on('close', done);
        setTimeout(done, lastOutputMs).unref();
      });
    });
  }
}
