import { constants, type FSWatcher, watch } from 'node:fs';
import { open, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CriError } from '@orrery/cri';
import type { Host, Milliseconds, Processes, Timer } from '@orrery/runtime';
import { LogFollower } from '../container-log/log-follower.driver.ts';
import { WriterBrake } from '../container-log/writer-brake.ts';
import { endsWithInput } from '../cri-service/attach-session.ts';
import type { ContainerExit } from '../cri-service/records.ts';
import { nowNanoseconds } from '../cri-service/runtime-context.ts';
import type { ProcessIo } from '../cri-service/runtime-driver.ts';
import { exists } from '../files/exists.driver.ts';
import { oomKills } from './cgroups.driver.ts';
import { containerMembers, signalEach } from './container-members.driver.ts';
import { lastRuncError, shimName, shimScript } from './container-shim.ts';
import { signalNumber } from './signals.ts';
import { resizeTerminal } from './terminal.driver.ts';

export interface ContainerProcessOptions {
  readonly id: string;
  /** The container's own folder. */
  readonly folder: string;
  readonly logPath: string;
  readonly tty: boolean;
  readonly stdin: boolean;
  readonly stdinOnce: boolean;
  /** Its first process is not process 1 of a namespace, so the kernel does not end the others with it. */
  readonly sharesProcesses?: boolean;
  /** runc then knows only its first process. */
  readonly lacksCgroup?: boolean;
  /** The command that the shim is run by. */
  readonly wrapper?: readonly string[] | undefined;
}

export interface Runc {
  readonly path: string;
  readonly stateFolder: string;
  /** It cannot keep the cgroup of a container that has ended, which alone tells of OOM kills. */
  readonly forgetsEnded?: boolean;
  /** It is not runc, which alone is known to put pipes between a container and its output files. */
  readonly needsPipes?: boolean;
}

/** A shim that was started by an earlier service, or whose starter has died, ends without a word when it is killed. */
const shimCheckInterval: Milliseconds = 10_000;
const orphanCheckInterval: Milliseconds = 1_000;
const startCheckInterval: Milliseconds = 50;
/** An attached client whose input has ended still gets what the container prints within this time. */
const lastOutputTime: Milliseconds = 500;

/** A container's process behind its shim: started by this service or by one before it. */
export class ContainerProcess {
  private readonly follower: LogFollower;
  private watcher: FSWatcher | undefined;
  private shimCheck: Timer | undefined;
  private changed = Promise.withResolvers<void>();
  private closed = false;
  private readonly over = Promise.withResolvers<void>();

  constructor(
    private readonly options: ContainerProcessOptions,
    private readonly runc: Runc,
    private readonly host: Host,
    private readonly processes: Processes,
  ) {
    const brake = new WriterBrake((isHeld) => this.signalShim(isHeld ? 'SIGSTOP' : 'SIGCONT'));
    this.follower = new LogFollower(options.folder, options.logPath, host.clock, host.logger, processes, brake);
  }

  /** Resolves when the process runs; throws what kept it from running. */
  async start(): Promise<void> {
    const { folder, id, tty, stdin, wrapper = [] } = this.options;
    if (stdin || tty) await this.mustRun('mkfifo', [join(folder, 'stdin')]);
    for (const name of ['stdout', 'stderr']) await writeFile(join(folder, name), '', { flag: 'a' });
    this.watchFolder();
    const { forgetsEnded, needsPipes = false } = this.runc;
    const script = shimScript({ tty, stdin, keep: !forgetsEnded, needsPipes });
    const [program = '', ...args] = [
      ...wrapper,
      '/bin/sh',
      '-c',
      script,
      shimName,
      this.runc.path,
      this.runc.stateFolder,
      id,
    ];
    const stderr = wrapper.length > 0 ? { file: join(folder, 'stderr') } : 'ignore';
    const shim = await this.processes.spawn(program, args, { cwd: folder, detached: true, stderr });
    // The process list does not tell yet: it shows a program without its arguments until the kernel has loaded it.
    let shimEnded = false;
    void shim.exited.then(() => {
      shimEnded = true;
      this.lookAgain();
    });
    await writeFile(join(folder, 'shim'), String(shim.pid), { flag: constants.O_WRONLY | constants.O_CREAT });
    await this.until(async () => shimEnded || (await this.exists('pid')) || (await this.exists('exit')));
    if (await this.exists('pid')) return this.follower.reopen();
    const why =
      lastRuncError(await this.read('runc.log')) ||
      (await this.read('stderr')) ||
      `runc ended with exit code ${(await this.read('exit')) || 'unknown'}`;
    this.close();
    throw new CriError(
      'unknown',
      `failed to create containerd task: failed to create shim task: OCI runtime create failed: ${why}: unknown`,
    );
  }

  /** Resolves when the process has ended and its output is in the log. */
  async wait(): Promise<ContainerExit> {
    this.watchFolder();
    this.shimCheck ??= this.host.timers.every(
      this.options.sharesProcesses ? orphanCheckInterval : shimCheckInterval,
      () => this.lookAgain(),
    );
    void this.follower.follow();
    await this.until(() => this.hasEnded());
    const exit = (await this.exists('exit')) ? await this.recordedExit() : this.lostExit();
    await this.mustRun(this.runc.path, ['--root', this.runc.stateFolder, 'delete', '--force', this.options.id]).catch(
      () => {},
    );
    await this.follower.follow(true);
    this.close();
    return exit;
  }

  async signal(name: string): Promise<void> {
    // A start that an earlier service began may still be under way; runc would not know the container.
    while (!this.closed && !(await this.exists('pid')) && (await this.shimLives()))
      await this.host.timers.sleep(startCheckInterval);
    const { sharesProcesses, lacksCgroup, folder } = this.options;
    const killsAll = name === 'SIGKILL' && sharesProcesses;
    if (killsAll && lacksCgroup) signalEach(containerMembers([folder]), name);
    const { exitCode, stderr } = await this.processes.run(this.runc.path, [
      '--root',
      this.runc.stateFolder,
      'kill',
      ...(killsAll && !lacksCgroup ? ['--all'] : []),
      this.options.id,
      // runc knows few names, and none of real-time signals.
      String(signalNumber(name)),
    ]);
    if (exitCode !== 0 && !/not running|does not exist|no such (process|file)|already finished/i.test(stderr))
      throw new CriError('unknown', `failed to kill container "${this.options.id}": ${stderr.trim()}`);
  }

  reopenLog(): Promise<void> {
    return this.follower.reopen();
  }

  async attach(io: ProcessIo, signal: AbortSignal): Promise<void> {
    const ended = Promise.withResolvers<void>();
    const leave = this.follower.attach(io);
    const left = () => ended.resolve();
    signal.addEventListener('abort', left, { once: true });
    void this.over.promise.then(left);
    if (io.stdin && (this.options.stdin || this.options.tty))
      this.feed(io.stdin)
        .then(() => (endsWithInput(io, this.options) ? this.passLastOutput().then(left) : undefined))
        .catch(ended.reject);
    void this.resize(io);
    try {
      await ended.promise;
    } finally {
      signal.removeEventListener('abort', left);
      await leave();
    }
  }

  async pid(): Promise<number> {
    return Number(await this.read('pid'));
  }

  /** Lets go: what waits for the end waits forever. */
  close(): void {
    this.closed = true;
    this.over.resolve();
    this.shimCheck?.cancel();
    this.watcher?.close();
    this.watcher = undefined;
    void this.follower.close();
  }

  /** Kills what the first process has left behind: runc waits as long as any process holds the container's output. */
  private async hasEnded(): Promise<boolean> {
    if ((await this.exists('exit')) || !(await this.shimLives())) return true;
    const pid = this.options.sharesProcesses && (await this.pid());
    if (pid && !(await exists(`/proc/${pid}`)))
      await this.signal('SIGKILL').catch((error: unknown) => this.host.logger.warn('orphans not killed', { error }));
    return false;
  }

  /** The shim's process group copies the output from the container's pipes. The container has a session of its own, and runs until those are full. */
  private async signalShim(signal: NodeJS.Signals): Promise<void> {
    const pid = await this.read('shim');
    if (await this.isShim(pid)) signalEach([-Number(pid)], signal);
  }

  private async feed(stdin: AsyncIterable<Uint8Array>): Promise<void> {
    await using fifo = await open(join(this.options.folder, 'stdin'), 'r+');
    for await (const chunk of stdin) await fifo.writeFile(chunk);
    const holder = Number(await this.read('stdin-holder'));
    if (this.options.stdinOnce && holder > 0) await this.mustRun('kill', [String(holder)]).catch(() => {});
  }

  /** One round only: a container may never stop printing. */
  private async passLastOutput(): Promise<void> {
    await this.host.timers.sleep(lastOutputTime);
    await this.follower.copyOnce();
  }

  private async resize({ resize }: ProcessIo): Promise<void> {
    const shim = Number(await this.read('shim'));
    for await (const size of resize ?? []) await resizeTerminal(this.processes, shim, size);
  }

  private async recordedExit(): Promise<ContainerExit> {
    const exitCode = Number(await this.read('exit'));
    const { mtimeMs } = await stat(join(this.options.folder, 'exit'));
    const oomKilled = exitCode !== 0 && !this.options.lacksCgroup && (await oomKills(await this.read('cgroup'))) > 0;
    const { clock, real } = this.host;
    const offset = real ? clock.now() - real.clock.now() : 0;
    return {
      finishedAt: BigInt(Math.floor(mtimeMs + offset)) * 1_000_000n,
      exitCode,
      reason: oomKilled ? 'OOMKilled' : exitCode === 0 ? 'Completed' : 'Error',
      message: '',
    };
  }

  /** The machine was restarted, or somebody killed the shim: nobody knows how the container ended. */
  private lostExit(): ContainerExit {
    return { finishedAt: nowNanoseconds(this.host), exitCode: 255, reason: 'Unknown', message: '' };
  }

  private watchFolder(): void {
    if (this.watcher) return;
    this.watcher = watch(this.options.folder, (_event, name) => {
      if (name === 'stdout' || name === 'stderr') void this.follower.notice();
      else if (!name?.startsWith('offsets')) this.lookAgain();
    });
  }

  private lookAgain(): void {
    this.changed.resolve();
    this.changed = Promise.withResolvers();
  }

  /** Looks again whenever a file of the container's folder has changed. */
  private async until(condition: () => Promise<boolean>): Promise<void> {
    for (;;) {
      const changed = this.changed.promise;
      if (!this.closed && (await condition())) return;
      await changed;
    }
  }

  async shimLives(): Promise<boolean> {
    return this.isShim(await this.read('shim'));
  }

  private async isShim(pid: string): Promise<boolean> {
    const commandLine = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
    return commandLine.includes(this.options.id);
  }

  private exists(name: string): Promise<boolean> {
    return exists(join(this.options.folder, name));
  }

  private read(name: string): Promise<string> {
    return readFile(join(this.options.folder, name), 'utf8').then(
      (text) => text.trim(),
      () => '',
    );
  }

  private async mustRun(command: string, args: readonly string[]): Promise<void> {
    const { exitCode, stderr } = await this.processes.run(command, args);
    if (exitCode !== 0) throw new CriError('unknown', `${command} failed: ${stderr.trim()}`);
  }
}
