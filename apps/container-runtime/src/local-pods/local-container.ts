import type { Duplex } from 'node:stream';
import {
  missingProgramMessage,
  notVerifiedReason,
  readRunCheck,
  replacedProgramMessage,
  requireProgramKey,
  strictExecKey,
} from '@orrery/api/simulation';
import { runsToCompletionAnnotation } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { type Host, holdTime, type InterfaceCounters, type Milliseconds } from '@orrery/runtime';
import type { LocalProcess } from '@orrery/service';
import { endsWithInput } from '../cri-service/attach-session.ts';
import type { ContainerExit } from '../cri-service/records.ts';
import { nowNanoseconds } from '../cri-service/runtime-context.ts';
import type { ContainerUsage, ExecCommand, ProcessIo } from '../cri-service/runtime-driver.ts';
import type { Build } from '../local-process/binary-watch.driver.ts';
import { interfacesOf, statsOfTree } from '../local-process/process-stats.driver.ts';
import { signalNumber } from '../runc/signals.ts';
import { aborted } from '../simulated/shell/perform-command.ts';
import type { Stream } from '../simulated/shell/shell-world.ts';
import { SimulatedInput } from '../simulated/simulated-input.ts';
import type { ContainerCommand } from './container-command.ts';
import { type ContainerOutput, noticeLine } from './container-output.ts';
import { type CommandContext, LocalCommand } from './local-command.ts';
import type { LocalSandbox } from './local-sandbox.ts';
import { supervisedContainer } from './supervised-container.ts';

/** For how much real time an advance of the clock waits for a process that is expected to exit. */
const holdMax: Milliseconds = 10_000;
/** Between SIGTERM and SIGKILL when the cluster or the runtime stops. */
const shutdownGrace: Milliseconds = 5_000;
/** As a shell reports a command that it cannot find. */
const notFound = 127;

interface ContainerParts extends Omit<CommandContext, 'notify' | 'handOver'>, ContainerCommand {
  readonly config: cri.ContainerConfig;
  readonly sandbox: LocalSandbox;
  readonly build: Build;
  readonly output: ContainerOutput;
}

/** A container whose image is mapped to a binary of the host. */
export class LocalContainer implements LocalProcess {
  private readonly main: LocalCommand;
  private readonly input: SimulatedInput | undefined;
  private readonly over = new AbortController();
  private readonly exit = Promise.withResolvers<ContainerExit>();
  /** Resolves when nothing of it runs any more, even if its runtime has crashed. */
  private finished: Promise<void> | undefined;
  private readonly signalled = Promise.withResolvers<void>();
  private isShutDown = false;

  constructor(
    private readonly host: Host,
    readonly parts: ContainerParts,
    readonly isRebuilt: boolean,
  ) {
    const { config, output } = parts;
    this.input = config.stdin ? new SimulatedInput(config) : undefined;
    const io = { input: this.input?.chunks, write: output.write, timers: host.timers, until: this.over.signal };
    const { supervise } = parts.build.mapping;
    const handOver: CommandContext['handOver'] =
      supervise && ((invocation, stopped) => supervise(supervisedContainer(parts, invocation, stopped)));
    this.main = new LocalCommand({ ...parts, notify: output.notify, handOver }, io);
  }

  get ended(): Promise<ContainerExit> {
    return this.exit.promise;
  }

  get isRunning(): boolean {
    return this.finished !== undefined && !this.over.signal.aborted;
  }

  get pid(): number | undefined {
    return this.main.process?.pid;
  }

  get runsToCompletion(): boolean {
    return this.parts.config.annotations[runsToCompletionAnnotation] === 'true';
  }

  connect(port: number, signal?: AbortSignal): Promise<Duplex> {
    return this.parts.sandbox.dial(port, signal);
  }

  async start(): Promise<void> {
    this.finished ??= this.run();
    if (!this.parts.isInterpreted) await Promise.race([this.main.spawned, this.finished]);
    if (this.runsToCompletion) void this.main.spawned.then(() => this.holdClock(this.main.process?.exited));
  }

  signal(name: string): void {
    this.signalled.resolve();
    if (!this.isRunning) return;
    this.holdClock(this.finished);
    if (name === 'SIGKILL') this.over.abort();
    else this.main.signal(signalNumber(name));
  }

  /** Its exit is reported only to a kubelet that waits for it: a Job has neither succeeded nor failed by it. */
  async shutDown(): Promise<void> {
    this.isShutDown = true;
    if (this.isRunning && !this.host.death?.aborted) {
      this.main.signal(signalNumber('SIGTERM'));
      await Promise.race([this.finished, aborted(AbortSignal.timeout(shutdownGrace))]);
    }
    await this.kill();
  }

  async kill(): Promise<void> {
    this.over.abort();
    this.finished ??= this.parts.launcher.close();
    await this.finished;
  }

  exec({ argv, isSync }: ExecCommand, io: ProcessIo, signal: AbortSignal): Promise<number> {
    const write = async (to: Stream, bytes: Uint8Array) =>
      (io[to] ?? (to === 'stderr' ? io.stdout : undefined))?.(bytes);
    const notify = (text: string) => {
      // Nobody sees the output of a probe or hook that succeeds.
      if (isSync) this.parts.output.notify(text);
      write('stderr', noticeLine(text)).catch(() => undefined);
    };
    const until = AbortSignal.any([signal, this.over.signal]);
    const command = new LocalCommand(
      { ...this.parts, notify },
      { input: io.stdin, write, timers: this.host.timers, until },
    );
    const status = command.perform(argv);
    if (isSync) this.holdClock(status);
    const mayPassUnrun = isSync && this.parts.config.annotations[strictExecKey] === undefined;
    return mayPassUnrun ? status : status.then((code) => code || (command.skipped ? notFound : 0));
  }

  async attach(io: ProcessIo, signal: AbortSignal): Promise<void> {
    const { output, config } = this.parts;
    output.clients.add(io);
    try {
      const sent = io.stdin && this.input?.take(io.stdin);
      const afterInput = sent?.then(() => (endsWithInput(io, config) ? undefined : this.ended));
      await Promise.race([this.ended, aborted(signal), ...(afterInput ? [afterInput] : [])]);
    } finally {
      output.clients.delete(io);
    }
  }

  /** A debugger is attached, so it may be at a breakpoint. */
  async isSuspended(): Promise<boolean> {
    return this.pid !== undefined && (await statsOfTree(this.pid)).some(({ isTraced }) => isTraced);
  }

  async usage(): Promise<ContainerUsage> {
    const stats = this.pid === undefined ? [] : await statsOfTree(this.pid);
    const memory = BigInt(stats.reduce((sum, { residentBytes }) => sum + residentBytes, 0));
    return {
      cpuNanoseconds: BigInt(stats.reduce((sum, { cpuMs }) => sum + cpuMs, 0)) * 1_000_000n,
      memoryWorkingSetBytes: memory,
      memoryUsageBytes: memory,
      memoryRssBytes: memory,
      writableLayer: { bytes: 0, inodes: 0 },
      pageFaults: 0n,
      majorPageFaults: 0n,
      processes: stats.length,
    };
  }

  networkUsage(): InterfaceCounters[] {
    const hasOwnNetwork = this.parts.sandbox.network.resolvConf !== undefined;
    return hasOwnNetwork && this.pid !== undefined ? interfacesOf(this.pid) : [];
  }

  private async run(): Promise<void> {
    const { argv, launcher, output } = this.parts;
    // A client that does not read, or the disk of a crashed runtime, may block the command's output for ever.
    const killed = aborted(this.over.signal)
      .then(() => this.main.process?.exited)
      .then(() => 137);
    const replaced = this.replacedProgram;
    const missing = this.missingProgram;
    const status = missing ? notFound : await Promise.race([this.main.perform(argv), killed]);
    const skipped = status === 0 && this.main.skipped;
    const message = skipped ? `the command counts as failed, because ${skipped} did not run` : missing;
    if (message) output.notify(message);
    const exitCode = skipped ? notFound : status;
    this.over.abort();
    this.input?.end();
    await launcher.close();
    const exit = {
      exitCode,
      message,
      reason: exitCode === 0 ? 'Completed' : 'Error',
      finishedAt: nowNanoseconds(this.host),
      ...(replaced && exitCode === 0 && { reason: notVerifiedReason, message: replaced }),
    };
    void Promise.all([output.flush(), this.isShutDown && this.signalled.promise]).then(() => this.exit.resolve(exit));
  }

  private get missingProgram(): string {
    const { config, replaces, names } = this.parts;
    return replaces && config.annotations[requireProgramKey] ? missingProgramMessage(replaces, names[0] ?? '') : '';
  }

  /** The warning for a Job or hook whose command has another name than the binary. It may be the same program. */
  private get replacedProgram(): string | undefined {
    const { config, replaces, names } = this.parts;
    const check = readRunCheck(config.annotations);
    if (!check || replaces === undefined) return undefined;
    return replacedProgramMessage(replaces, names[0] ?? '');
  }

  /** A real process needs real time. */
  private holdClock(work: Promise<unknown> | undefined): void {
    void holdTime(this.host.timers, Promise.race([work, aborted(AbortSignal.timeout(holdMax))]));
  }
}
