import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { openRecording } from '@orrery/history';
import { SystemTimers } from '@orrery/runtime';
import { orreryScript, type Running, User } from '../../support/command-user.ts';
import { succeeded } from '../../support/orrery-command.ts';
import { watchHeartbeats } from '../../support/watch-heartbeats.ts';
import { watchConfigMaps, withApi } from './https-api.ts';
import { retried } from './retried.ts';
import type { Action, Sequence, Step } from './steps.ts';
import { type Api, controlPath, type Subject } from './subject.ts';

const timers = new SystemTimers();

/** A cluster of `orrery up`, with all data directories on a small tmpfs. Only its first start is given options. */
export class CommandSubject implements Subject {
  readonly isVirtual = false;
  generation = 0;
  /** Of all commands so far. */
  stderr = '';
  readonly api: Api = (...request) => withApi(join(this.root(), 'kubeconfig'), (api) => api(...request));
  readonly elapsed = Date.now;
  readonly retry = retried;
  private readonly user = new User();
  private readonly disk = join(this.user.home, '.local/state/orrery');
  private readonly firstFlags: string[];
  private command: Running | undefined;
  private isKilled = false;

  constructor({ nodes, version }: Sequence, bus: 'memory' | 'nats') {
    this.firstFlags = [
      `--bus=${bus}`,
      '--containers=simulated',
      '--port=0',
      `--nodes=${nodes}`,
      `--kubernetes-version=${version}`,
    ];
    mkdirSync(this.disk, { recursive: true });
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=200m', 'tmpfs', this.disk]);
  }

  async perform(action: Action, timeout: string): Promise<unknown> {
    const [name, next] = [`--name=c${this.generation}`, `c${this.generation + 1}`];
    const within = [name, `--timeout=${timeout}`];
    // A start on a busy host needs more than a full disk is given elsewhere.
    const starting = `--timeout=${timeout === '5s' ? '20s' : timeout}`;
    switch (action.do) {
      case 'advance':
        return this.orrery('time', 'advance', `${action.minutes}m`, ...within);
      case 'save':
        return this.orrery('snapshot', 'save', action.name, '--force', ...within);
      case 'restore':
        return this.orrery('snapshot', 'restore', action.name, ...within);
      case 'settle':
        return this.orrery('settle', ...within);
      case 'fork':
        await this.orrery('fork', next, name, starting);
        return this.moveOn();
      case 'import': {
        const version = `--kubernetes-version=1.${(await this.api('GET', '/version')).minor}`;
        await this.orrery('import', next, `--kubeconfig=${join(this.root(), 'kubeconfig')}`, version, starting);
        return this.moveOn();
      }
      case 'upgrade':
        return this.orrery('upgrade', `--kubernetes-version=${action.version}`, name, starting);
      case 'restart':
        await this.orrery('down', name);
        return this.orrery('up', name, starting);
      case 'copy':
        // Files may vanish while they are copied.
        spawnSync('cp', ['-a', this.root(), join(this.user.home, 'copy')]);
        await this.orrery('down', '--data=copy');
        return rmSync(join(this.user.home, 'copy'), { recursive: true });
      default:
        return this.orrery('time', action.do, name);
    }
  }

  async killDuring(step: Step, work: () => Promise<void>): Promise<void> {
    const hasEffect = step.kill === 'effect' ? await this.effectOf(step) : undefined;
    const usualMs = ['fork', 'import', 'upgrade', 'restart'].includes(step.do) ? 2_500 : 700;
    const latest = hasEffect ? Number.POSITIVE_INFINITY : Date.now() + usualMs * Number(step.kill);
    let isOver = false;
    const working = work().then(() => {
      isOver = true;
    });
    while (!isOver && Date.now() < latest && !(await hasEffect?.())) await timers.sleep(2);
    this.isKilled = true;
    await this.killAll();
    await working;
    this.isKilled = false;
    if (existsSync(this.root(this.generation + 1))) await this.moveOn();
  }

  async fillDisk() {
    const file = join(this.disk, '.ballast');
    const { stderr } = spawnSync('dd', ['if=/dev/zero', `of=${file}`, 'bs=1M'], {
      env: { ...process.env, LC_ALL: 'C' },
    });
    if (!stderr.includes('No space left')) throw new Error(`the disk was not filled: ${stderr}`);
    return () => rmSync(file);
  }

  async ensureUp(): Promise<void> {
    if (this.launchers().length === 0) await this.orrery('up', `c${this.generation}`, ...this.firstFlags.splice(0));
  }

  async health() {
    const units: { service: string; instance: string; healthy: boolean; message: string }[] = JSON.parse(
      await this.orrery('status', `c${this.generation}`, '--json'),
    );
    const problems = units.filter(({ healthy }) => !healthy).map(({ instance, message }) => `${instance}: ${message}`);
    return { problems, kubelets: units.filter(({ service }) => service === 'kubelet').length };
  }

  async at<T>(when: number | string, read: (api: Api) => Promise<T>): Promise<T> {
    const server = this.user.start(orreryScript, 'at', `${when}`, `--name=c${this.generation}`, '--json');
    return withApi(JSON.parse(await server.prints(/\{.*\}\n/)).kubeconfig, read).finally(() => server.stop());
  }

  async operations() {
    const recording = await openRecording(join(this.root(), 'services/recorder-1'));
    return recording.operations();
  }

  async close(): Promise<void> {
    await this.killAll();
    execFileSync('umount', ['--lazy', this.disk]);
    await this.user.leave();
  }

  private root(generation = this.generation): string {
    return join(this.disk, `c${generation}`);
  }

  private async orrery(...args: string[]): Promise<string> {
    if (this.isKilled) throw new Error('killed');
    this.command = this.user.start(orreryScript, ...args);
    const outcome = await this.command.ended;
    this.stderr += outcome.stderr;
    return succeeded(outcome);
  }

  private async moveOn(): Promise<void> {
    this.generation += 1;
    await this.orrery('down', `c${this.generation - 1}`, '--remove');
  }

  /** Resolves with a function that says whether the step has begun to change something. */
  private async effectOf(step: Step): Promise<() => Promise<boolean>> {
    const now = async () => Date.parse((await this.api('GET', `${controlPath}/clocks/cluster`)).status.now);
    const start = await now();
    if (step.do === 'advance') {
      await watchHeartbeats(join(this.root(), 'kubeconfig'));
      return async () => (await now()) > start + 90_000;
    }
    if (['fork', 'import', 'upgrade', 'restart'].includes(step.do)) {
      const known = this.launchers();
      return async () => this.launchers().some((id) => !known.includes(id));
    }
    if (step.do === 'save') {
      const directory = join(this.root(), 'snapshots');
      const files = () => existsSync(directory) && readdirSync(directory).join();
      const before = files();
      return async () => files() !== before;
    }
    const { changed } = await watchConfigMaps(join(this.root(), 'kubeconfig'));
    return () => Promise.race([changed.then(() => true), timers.sleep(100).then(() => false)]);
  }

  /** The command and the launchers. Their children must exit by themselves. */
  private async killAll(): Promise<void> {
    const killLaunchers = () => {
      for (const id of this.launchers()) ignoringExit(() => process.kill(id, 'SIGKILL'));
    };
    killLaunchers();
    await this.command?.stop('SIGKILL');
    await retried(async () => {
      killLaunchers();
      const left = this.processes();
      if (left.length > 0) throw new Error(`processes have outlived their owner: ${JSON.stringify(left)}`);
    });
  }

  private launchers(): number[] {
    return this.processes().flatMap(({ id, args }) => (args.includes('--data') ? id : []));
  }

  /** Those that name one of this subject's data directories. */
  private processes(): { id: number; args: string[] }[] {
    return readdirSync('/proc')
      .filter(Number)
      .flatMap((id) => {
        const line = ignoringExit(() => readFileSync(`/proc/${id}/cmdline`, 'utf8'));
        return line?.includes(`${this.disk}/`) ? { id: Number(id), args: line.split('\0') } : [];
      });
  }
}

function ignoringExit<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (['ESRCH', 'ENOENT'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}
