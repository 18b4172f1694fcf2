import { posix } from 'node:path';
import {
  type ContainerScript,
  findExecResponse,
  hasBegun,
  idleOperatorMessage,
  notRunReason,
  notVerifiedMessage,
  notVerifiedReason,
  type RunCheck,
  readRunCheck,
  simulatedGreeting,
  skippedExecMessage,
  skippedTaskMessage,
  strictExecKey,
} from '@orrery/api/simulation';
import { CriError, namespaceModes, runsToCompletionAnnotation } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { type Host, type Milliseconds, noteChange, type Timer } from '@orrery/runtime';
import { endsWithInput } from '../cri-service/attach-session.ts';
import type { ContainerExit, ContainerRecord, Nanoseconds } from '../cri-service/records.ts';
import { nowNanoseconds } from '../cri-service/runtime-context.ts';
import type { ExecCommand, ProcessIo } from '../cri-service/runtime-driver.ts';
import type { ExecWrites } from './exec-writes.ts';
import { isShell, isSimulated, isUtility } from './shell/known-programs.ts';
import { aborted, performCommand } from './shell/perform-command.ts';
import { notRun, type Outcome } from './shell/run-command.ts';
import type { ShellWorld, Stream } from './shell/shell-world.ts';
import { Termination } from './shell/termination.ts';
import type { SimulatedFiles } from './simulated-files.ts';
import { SimulatedInput } from './simulated-input.ts';
import type { SimulatedLog } from './simulated-log.ts';
import { startProblem } from './start-problem.ts';

const none: readonly never[] = [];

/** A container that only pretends: timers and log lines, no process. */
export class SimulatedContainer {
  startedAt: Nanoseconds = 0n;
  private hasEnded = false;
  /** Created for the first command that runs. */
  private over: AbortController | undefined;
  private readonly exit = Promise.withResolvers<ContainerExit>();
  private timers: readonly Timer[] = none;
  private watchers: readonly ((stream: 'stdout' | 'stderr', bytes: Uint8Array) => void)[] = none;
  /** Undefined: the program finds its input at its end. */
  private readonly input: SimulatedInput | undefined;
  private startedMs: number | undefined;
  /** Of the exit and of the log lines that the script asks for. */
  private exitTimer: Timer | undefined;
  private logTimer: Timer | undefined;
  /** `healthy`: it counts as the image's own program. `held`: it would have exited, but the script says when it does. */
  private command: 'unstarted' | 'running' | 'healthy' | { readonly held: number } = 'unstarted';
  /** The first thing that its command left undone. */
  private gap: string | undefined;
  /** The first thing that its command took for granted of another pod. */
  private assumption: string | undefined;
  /** While its command runs. */
  private termination: Termination | undefined;
  private isSignalled = false;
  /** Of a resumed run: writes what execs had written by then. Default: all. */
  private repeatExecs: ((ranFor?: Milliseconds) => Promise<void>) | undefined;
  /** Processor time used up to the last change of the limit, and the pace since. */
  private cpu = { nanoseconds: 0, at: 0, milliCores: 0 };

  constructor(
    private readonly host: Host,
    private readonly record: Pick<ContainerRecord, 'id' | 'config'>,
    public script: ContainerScript,
    private readonly surroundings: Pick<ShellWorld, 'hostname' | 'network'> & { readonly files: SimulatedFiles },
    private readonly log: SimulatedLog | undefined,
    private readonly execWrites: ExecWrites,
  ) {
    if (record.config.stdin) this.input = new SimulatedInput(record.config);
  }

  get ended(): Promise<ContainerExit> {
    return this.exit.promise;
  }

  /** Whether it runs and its script lets it accept connections. */
  get answers(): boolean {
    return this.running && this.hasReached(this.script.readyAfter);
  }

  /** No timer marks that time, so an advance must not skip the probe that asks before it. */
  private hasReached(time: ContainerScript['readinessAfter']): boolean {
    const isReached = hasBegun(time, this.ranFor);
    if (!isReached && time !== 'never') noteChange(this.host.timers);
    return isReached;
  }

  private get endSignal(): AbortSignal {
    this.over ??= new AbortController();
    if (this.hasEnded) this.over.abort();
    return this.over.signal;
  }

  private get ranFor(): number {
    return this.host.clock.now() - (this.startedMs ?? 0);
  }

  get running(): boolean {
    return this.startedMs !== undefined && !this.hasEnded;
  }

  /** Whether it may differ from a container that is recreated from its status. */
  get hasState(): boolean {
    return this.running && (this.command !== 'healthy' || this.timers.length > 0 || this.isSignalled);
  }

  /** Repeats at once what a run that is over has written to its log and its volumes. */
  async replay(startedAt: Milliseconds, finishedAt: Milliseconds): Promise<void> {
    await this.resumeFiles(startedAt);
    if (this.script.logEvery === undefined) this.writeScriptedLines();
    if (!this.hasCommand) this.surroundings.files.markUnknownWrites();
    else if (this.scriptedExit === undefined && !this.surroundings.files.hasRealFiles) {
      const over = new AbortController();
      // A status has whole seconds.
      const outcome = await this.perform(finishedAt - startedAt + 1000, over.signal, () => over.abort());
      if (outcome === 'healthy') this.surroundings.files.markUnknownWrites();
    }
    await this.repeatExecs?.();
    await this.log?.close();
  }

  private async resumeFiles(startedAt: Milliseconds): Promise<void> {
    this.surroundings.files.kept?.beginReplay(startedAt);
    if (this.execWrites.isEmpty) return;
    this.repeatExecs = (ranFor = Number.POSITIVE_INFINITY) =>
      this.execWrites.repeat(this.run, this.surroundings.files, startedAt, startedAt + ranFor);
    await this.repeatExecs(0);
  }

  private get run() {
    return { containerId: this.record.id, container: this.record.config.metadata?.name ?? '' };
  }

  /** With `resumedFrom`, it goes on as if it had started at that time. Resolves with the exit of one that must never be seen running. */
  async start(resumedFrom?: Milliseconds): Promise<ContainerExit | undefined> {
    const { startAfter = 0, startError: scripted } = resumedFrom === undefined ? this.script : {};
    const asking =
      resumedFrom === undefined ? startProblem(this.record.config, this.script, this.surroundings) : undefined;
    const startError = scripted ?? (asking && (await asking));
    if (startAfter > 0) await this.host.timers.sleep(startAfter);
    if (startError !== undefined) throw new CriError('unknown', `failed to create containerd task: ${startError}`);
    if (resumedFrom !== undefined) await this.resumeFiles(resumedFrom);
    this.startedMs = resumedFrom ?? this.host.clock.now();
    this.startedAt = BigInt(Math.floor(this.startedMs)) * 1_000_000n;
    this.writeScriptedLines();
    // The last lines of a scripted crash are its own.
    const hasLastWords = this.scriptedExit === 0 && this.script.logLines.length > 0;
    if (!this.hasCommand) this.becomeHealthy(hasLastWords);
    const check = readRunCheck(this.record.config.annotations);
    if (check?.operator && check.isStrict) {
      this.endNotRun(check, idleOperatorMessage(check));
      return this.ended;
    }
    if (check?.operator) this.warn(idleOperatorMessage(check));
    this.planExit(resumedFrom === undefined ? 0 : Math.max(0, this.ranFor));
    if (this.repeatExecs && this.command !== 'running') await this.repeatExecs();
    if (this.command !== 'running') this.surroundings.files.kept?.endReplay();
    return undefined;
  }

  /** Follows another script from now on. Times count from now where they have changed. */
  rescript(script: ContainerScript): void {
    const before = this.script;
    const differs = (...keys: (keyof ContainerScript)[]) =>
      keys.some((key) => JSON.stringify(script[key]) !== JSON.stringify(before[key]));
    this.script = script;
    if (!this.running) return;
    if (differs('logLines', 'logEvery')) this.writeScriptedLines();
    if (differs('exitAfter', 'exitCode', 'crashes', 'oomKilled')) this.planExit();
  }

  get cpuNanoseconds(): number {
    const { nanoseconds, at, milliCores } = this.cpu;
    // A restore may have set the clock back.
    return Math.floor(nanoseconds + Math.max(0, Math.floor(this.host.clock.now()) - at) * milliCores * 1000);
  }

  get cpuNanoCores(): number {
    return Math.round(this.cpu.milliCores * 1e6);
  }

  /** From now on the CPU limit throttles it, and the memory limit kills it. */
  limit(
    resources: cri.LinuxContainerResources | undefined,
    usage: Pick<ContainerScript, 'memoryBytes' | 'milliCores'>,
  ): void {
    if (!this.running) return;
    const { cpuQuota = 0n, cpuPeriod, memoryLimitInBytes = 0n } = resources ?? {};
    const allowed =
      cpuQuota > 0n ? (Number(cpuQuota) * 1000) / Number(cpuPeriod || 100_000n) : Number.POSITIVE_INFINITY;
    const milliCores = Math.min(allowed, usage.milliCores);
    this.cpu = { nanoseconds: this.cpuNanoseconds, at: Math.floor(this.host.clock.now()), milliCores };
    if (memoryLimitInBytes > 0n && (usage.memoryBytes ?? 0) > memoryLimitInBytes)
      this.later(0, () => this.end(137, true));
  }

  signal(name: string): void {
    if (!this.running) return;
    const { stopAfter } = this.script;
    this.isSignalled = true;
    if (name === 'SIGKILL') this.end(137);
    else if (stopAfter === undefined && this.command === 'running' && this.isFirstProcess) this.termination?.send();
    else if (stopAfter !== 'never') this.later(stopAfter ?? 0, () => this.end(this.command === 'healthy' ? 0 : 143));
  }

  /** PID 1 gets only the signals that it handles. Mere arguments may be run by an entrypoint that passes signals on. */
  private get isFirstProcess(): boolean {
    const { command, linux } = this.record.config;
    return command.length > 0 && linux?.securityContext?.namespaceOptions?.pid === namespaceModes.container;
  }

  async exec({ argv, tty, isSync }: ExecCommand, io: ProcessIo, signal: AbortSignal): Promise<number> {
    const write = async (to: Stream, bytes: Uint8Array) => {
      // A terminal has one output.
      await (to === 'stdout' || tty ? io.stdout?.(bytes) : io.stderr?.(bytes));
    };
    if (tty && argv.length === 1 && isShell(argv[0] ?? '') && !findExecResponse(this.script.exec, argv)) {
      await write(
        'stdout',
        encode('this container is simulated: it has no interactive shell, but runs sh -c COMMAND\r\n'),
      );
      return 127;
    }
    const gaps: string[] = [];
    const files = this.execWrites.recording(this.run, this.surroundings.files);
    const world = { ...this.world(), files, noteGap: (gap: string) => void (gaps.length === 0 && gaps.push(gap)) };
    const outcome = await performCommand(argv, world, isSync ? 'task' : 'client', {
      input: io.stdin,
      write,
      timers: this.host.timers,
      until: AbortSignal.any([signal, this.endSignal]),
    });
    await this.execWrites.save();
    const strictImage = isSync ? undefined : this.record.config.annotations[strictExecKey];
    if (strictImage !== undefined && gaps[0] !== undefined && (outcome === 0 || outcome === 'healthy')) {
      await write(io.stderr ? 'stderr' : 'stdout', encode(`orrery: ${skippedExecMessage(strictImage, gaps[0])}\n`));
      return 127;
    }
    // Only for people: a program that reads the output gets none.
    if (tty && (outcome === 'healthy' || (outcome === 0 && gaps.length > 0)))
      await write('stdout', encode('this container is simulated: programs of its image succeed without running\r\n'));
    return outcome === 'healthy' ? 0 : (outcome ?? 137);
  }

  /** Shows what the container prints from now on, and lets it read what the client sends. */
  async attach(io: ProcessIo, signal: AbortSignal): Promise<void> {
    const watcher = (stream: 'stdout' | 'stderr', bytes: Uint8Array) => {
      void (stream === 'stdout' ? io.stdout?.(bytes) : io.stderr?.(bytes));
    };
    this.watchers = [...this.watchers, watcher];
    try {
      const sent = io.stdin && this.input?.take(io.stdin);
      const echoed = () => new Promise<void>((resolve) => this.host.timers.soon(resolve));
      const afterInput = async () => void (await (endsWithInput(io, this.record.config) ? echoed() : this.ended));
      await Promise.race([this.ended, aborted(signal), ...(sent ? [sent.then(afterInput)] : [])]);
    } finally {
      this.watchers = this.watchers.filter((other) => other !== watcher);
    }
  }

  reopenLog(): Promise<void> {
    return this.log?.reopen() ?? Promise.resolve();
  }

  /** False where the image's own program runs. Arguments without a command are mostly for the image's entrypoint: `install` is then no utility. */
  private get hasCommand(): boolean {
    const { command, args } = this.record.config;
    const [program] = [...command, ...args];
    if (program === undefined) return false;
    if (isSimulated(program) || (command.length > 0 && isUtility(program))) return true;
    const mayBeScript = this.record.config.mounts.some(({ containerPath }) => program.startsWith(containerPath));
    return mayBeScript || findExecResponse(this.script.exec, [...command, ...args]) !== undefined;
  }

  private get runsToCompletion(): boolean {
    return this.record.config.annotations[runsToCompletionAnnotation] === 'true';
  }

  /** When the script lets it exit, or `undefined` where that is up to the command. */
  private get scriptedExit(): ContainerScript['exitAfter'] {
    const { crashes, exitAfter } = this.script;
    if (crashes === undefined) return exitAfter;
    return (this.record.config.metadata?.attempt ?? 0) < crashes ? (exitAfter ?? 0) : undefined;
  }

  private planExit(elapsed: Milliseconds = 0): void {
    this.exitTimer?.cancel();
    const { scriptedExit, command } = this;
    const { crashes, exitCode = crashes === undefined ? 0 : 1 } = this.script;
    if (scriptedExit === 'never') return;
    if (scriptedExit !== undefined)
      this.exitTimer = this.later(Math.max(0, scriptedExit - elapsed), () => this.end(exitCode));
    else if (command === 'unstarted') void this.runCommand(elapsed);
    else if (typeof command === 'object') this.complete(command.held);
    else if (command === 'healthy' && this.runsToCompletion) this.exitTimer = this.later(0, () => this.complete(0));
  }

  /** The command has ended by itself, and no rule prescribes how. */
  private complete(exitCode: number): void {
    const check = exitCode === 0 ? readRunCheck(this.record.config.annotations) : undefined;
    const gap = check && !check.operator && (this.entrypointGap ?? this.gap);
    if (gap) this.endNotRun(check, skippedTaskMessage(check, gap));
    else if (check && !check.operator && this.assumption)
      this.end(0, false, { reason: notVerifiedReason, message: notVerifiedMessage(this.assumption) });
    else this.end(exitCode);
  }

  private get entrypointGap(): string | undefined {
    const {
      command: [program],
      args,
    } = this.record.config;
    if (program !== undefined) return this.command === 'healthy' ? notRun(program) : undefined;
    // As a first argument, `test` is far more often a subcommand than test(1).
    const isSubcommand = args[0] === 'test' && !findExecResponse(this.script.exec, args);
    return this.command === 'healthy' || isSubcommand ? "the image's entrypoint was not run" : undefined;
  }

  private endNotRun({ isStrict }: RunCheck, message: string): void {
    if (this.hasEnded) return;
    this.warn(message);
    this.end(isStrict ? 1 : 0, false, { reason: notRunReason, message });
  }

  private warn(message: string): void {
    this.write('stderr', encode(`orrery: ${message}\n`));
  }

  private async runCommand(elapsed: Milliseconds): Promise<void> {
    this.command = 'running';
    const outcome = await this.perform(elapsed, this.endSignal);
    if (outcome === undefined) return;
    if (outcome === 'healthy' && !this.runsToCompletion) this.becomeHealthy();
    else if (outcome === 'healthy') this.surroundings.files.markUnknownWrites();
    if (this.command === 'running') this.command = { held: outcome === 'healthy' ? 0 : outcome };
    if (this.isSignalled && this.script.stopAfter === undefined) this.end(outcome === 'healthy' ? 0 : outcome);
    else if (this.scriptedExit === undefined) this.planExit();
  }

  private async perform(
    elapsed: Milliseconds,
    until: AbortSignal,
    onCaughtUp?: () => void,
  ): Promise<Outcome | undefined> {
    const { command, args } = this.record.config;
    const { network, files } = this.surroundings;
    this.termination = new Termination();
    const world: ShellWorld = {
      ...this.world(),
      termination: this.termination,
      noteGap: (gap) => {
        this.gap ??= gap;
      },
      noteAssumption: (assumption) => {
        this.assumption ??= assumption;
      },
    };
    const caughtUp = () => {
      network.isReplaying = false;
      if (onCaughtUp) onCaughtUp();
      else files.kept?.endReplay();
    };
    network.isReplaying = elapsed > 0;
    const outcome = await performCommand([...command, ...args], world, this.runsToCompletion ? 'task' : 'server', {
      input: this.input?.chunks,
      write: async (to, bytes) => this.write(to, bytes),
      timers: this.host.timers,
      until,
      elapsed,
      caughtUp,
      skippedTo: this.repeatExecs,
    });
    if (this.repeatExecs) await this.repeatExecs();
    caughtUp();
    return outcome;
  }

  private becomeHealthy(isSilent = false): void {
    this.command = 'healthy';
    this.surroundings.files.markUnknownWrites();
    if (!isSilent) this.write('stdout', encode(`${simulatedGreeting(this.record.config.metadata?.name ?? '')}\n`));
  }

  world(): ShellWorld {
    const { envs, workingDir } = this.record.config;
    return {
      ...this.surroundings,
      workingDir: posix.resolve('/', workingDir),
      env: {
        PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
        HOSTNAME: this.surroundings.hostname,
        ...Object.fromEntries(envs.map(({ key, value }) => [key, new TextDecoder().decode(value)])),
      },
      now: () => {
        // A probe that reads the time may fail at any run.
        noteChange(this.host.timers);
        return this.host.clock.now();
      },
      respond: (argv) => findExecResponse(this.script.exec, argv),
    };
  }

  private writeScriptedLines(): void {
    const { logLines, logEvery } = this.script;
    this.logTimer?.cancel();
    if (logEvery === undefined) {
      for (const line of logLines) this.write('stdout', encode(`${line}\n`));
      return;
    }
    let next = 0;
    this.logTimer = this.host.timers.every(logEvery, () => {
      this.write('stdout', encode(`${logLines[next++ % logLines.length] ?? ''}\n`));
    });
    this.timers = [...this.timers, this.logTimer];
  }

  private write(stream: 'stdout' | 'stderr', bytes: Uint8Array): void {
    this.log?.add(stream, bytes);
    for (const watch of this.watchers) watch(stream, bytes);
  }

  private later(delay: number, act: () => void): Timer {
    const timer = this.host.timers.after(delay, act);
    this.timers = [...this.timers, timer];
    return timer;
  }

  private end(
    exitCode: number,
    oomKilled = this.script.oomKilled && exitCode !== 0,
    why?: Pick<ContainerExit, 'reason' | 'message'>,
  ): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.over?.abort();
    this.input?.end();
    for (const timer of this.timers) timer.cancel();
    this.timers = none;
    const exit: ContainerExit = {
      finishedAt: nowNanoseconds(this.host),
      exitCode: oomKilled ? 137 : exitCode,
      reason: oomKilled ? 'OOMKilled' : exitCode === 0 ? 'Completed' : 'Error',
      message: '',
      ...why,
    };
    const logged = this.log?.close() ?? Promise.resolve();
    void logged.then(() => this.exit.resolve(exit));
  }
}

function encode(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}
