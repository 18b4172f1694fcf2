import { isNote } from '@orrery/diagnosis';
import { formatDuration, type Milliseconds, sleepOrStop, unlessAborted, withDeadline } from '@orrery/runtime';
import type { Chaos } from '../../chaos.ts';
import { answerTimeout, type ServiceInstance } from '../../cluster/chaos-cluster.ts';
import { problemOfInstance } from '../../cluster/instance-orders.ts';
import { pollUntil } from '../../cluster/poll-until.ts';
import { messageOf } from '../../description/chaos-error.ts';
import { durationOf, type Fault } from '../../description/fault.ts';
import type { FaultRound } from '../../description/result.ts';
import { EventWatch } from '../../events/event-watch.ts';
import { Happenings } from '../../experiment/happenings.ts';
import { type CellTarget, cellFault } from './cell-target.ts';
import { awaitsNaming, type CellView, freezeTime, isNoticed, judgeCell, needsMoreTime } from './judge-cell.ts';
import type { Examination } from './judge-naming.ts';
import { isIn, isUsers } from './matrix-plan.ts';
import { type MatrixProbes, recoveryTime } from './matrix-probes.ts';
import type { MatrixCell } from './matrix-result.ts';

const tick: Milliseconds = 100;
/** An examination asks every instance, which costs CPU time. */
const examinationDelay: Milliseconds = 1_500;
const examinationPause: Milliseconds = 1_000;
/** For the effects of a fault's last strikes. */
const settleTime: Milliseconds = 1_000;
/** How long a cell waits for `why` to take back a cause, which the next cell would be charged with. */
const lingeringMax: Milliseconds = 30_000;

export interface CellPlan {
  readonly struck: ServiceInstance;
  readonly target: CellTarget;
  /** Its name in the catalogue. */
  readonly fault: string;
  readonly durationMax: Milliseconds;
}

/** One fault of one instance, and the recovery from it, under probes that are already running. */
export class CellRun {
  private readonly happenings: Happenings;
  private readonly examinations: Examination[] = [];
  private readonly over = new AbortController();
  private readonly id: string;
  private from: Milliseconds = 0;
  private round: FaultRound | undefined;
  private rejection: string | undefined;

  constructor(
    private readonly chaos: Chaos,
    private readonly probes: MatrixProbes,
    private readonly plan: CellPlan,
    private readonly signal: AbortSignal,
  ) {
    this.happenings = new Happenings(chaos.cluster);
    this.id = chaos.cluster.host.ids.suffix(8);
  }

  /** When the signal aborts, it ends the fault and rejects. */
  async run(): Promise<MatrixCell> {
    const { events, host } = this.chaos.cluster;
    const running = AbortSignal.any([this.signal, this.over.signal]);
    const watch = events && new EventWatch(events, host, running);
    await watch?.start();
    this.probes.forget();
    this.from = host.clock.now();
    const examining = this.keepExamining(running);
    try {
      await this.disturb();
      const unrecovered = await this.recover();
      const [kept, isConfirmed] = await Promise.all([
        watch?.outcome(unrecovered ? 0 : recoveryTime, !unrecovered),
        this.confirmWrites(),
      ]);
      this.signal.throwIfAborted();
      const { lost = [], unavailable = [], unchecked = [], stalled = [] } = kept ?? {};
      const unreadable = unavailable.map((name) => `the stream ${name} cannot be read`);
      return judgeCell({
        ...this.view(),
        round: this.round,
        rejection: this.rejection,
        losses: [...this.probes.writes.takeLosses(), ...lost],
        isLossKnown: isConfirmed && unavailable.length + unchecked.length === 0,
        unrecovered: unrecovered ?? [...unreadable, ...stalled][0],
        overload: this.chaos.cluster.overload?.(),
        happenings: this.happenings.sorted(),
      });
    } finally {
      this.over.abort();
      await examining;
    }
  }

  private view(): CellView {
    const { examine, host } = this.chaos.cluster;
    const { target, fault } = this.plan;
    const examinations = examine && this.examinations;
    return { target, fault, from: this.from, now: host.clock.now(), probes: this.probes.samplers, examinations };
  }

  private async disturb(): Promise<void> {
    const { target, fault: name, durationMax } = this.plan;
    const isFreeze = name === 'freeze';
    const length = isFreeze ? Math.min(freezeTime, durationMax) : durationMax;
    const fault = cellFault(name, this.plan.struck);
    const isLasting = durationOf(fault) > 0;
    const enough = new AbortController();
    const injecting = this.inject(isLasting ? { ...fault, duration: formatDuration(length) } : fault, enough.signal);
    if (!isFreeze) {
      const isEnough = async () => !needsMoreTime(this.view()) && (await this.hasStruck());
      await this.until(this.from + length, () => this.rejection !== undefined || isEnough());
      // The round of `disk-corrupt` lasts until the repair.
      if (isLasting) enough.abort();
    }
    await injecting;
    if (name !== 'disk-no-sync' || target.service !== 'storage' || !this.round?.strikes) return;
    this.happenings.note('step', `${target.instance} is restarted, as it must be after a failed sync`);
    await this.chaos.inject({ kind: 'kill', instance: target.instance }).catch((error: unknown) => {
      this.happenings.note('step', `the restart failed: ${messageOf(error)}`);
    });
  }

  /** A service's requests and watch events may be seconds apart. What a user's service does is not known, and is not waited for. */
  private async hasStruck(): Promise<boolean> {
    const { fault, struck } = this.plan;
    const needsWork = (['API requests', 'watches', 'disk'] as const).some((group) => isIn(group, fault));
    if (!needsWork || this.round || isUsers(struck.service)) return true;
    return (await this.chaos.strikesOf(this.id, [struck.unit])) > 0;
  }

  private async inject(fault: Fault, enough: AbortSignal): Promise<void> {
    try {
      await this.chaos.inject(fault, {
        id: this.id,
        signal: AbortSignal.any([this.signal, enough]),
        ended: (round) => {
          this.round = round;
        },
        warned: (warning) => this.happenings.note('step', `warning: ${warning}`),
      });
    } catch (error) {
      this.rejection = messageOf(error);
    }
  }

  /** What still fails after `recoveryTime`. */
  private async recover(): Promise<string | undefined> {
    const { cluster } = this.chaos;
    const { struck } = this.plan;
    const ended = cluster.host.clock.now();
    await sleepOrStop(cluster.host.timers, settleTime, this.signal);
    let problem: string | undefined;
    const isSteady = async () => {
      problem = this.probes.failure(isNoticed(this.view()) ? ended : undefined);
      const own = problem === undefined ? await problemOfInstance(cluster, struck) : undefined;
      if (own !== undefined) problem = `${struck.unit} is not healthy: ${own}`;
      return problem === undefined && !awaitsNaming(this.view()) && !this.isCauseLingering(ended);
    };
    await this.until(ended + recoveryTime, isSteady, 3 * tick);
    this.signal.throwIfAborted();
    if (problem !== undefined) return `${formatDuration(recoveryTime)} after the fault, ${problem}`;
    this.happenings.note('step', 'steady state again');
    return undefined;
  }

  private isCauseLingering(ended: Milliseconds): boolean {
    const { problems = [] } = this.examinations.at(-1) ?? {};
    const isLasting = problems.some((one) => one.isCause && !isNote(one) && one.ageMs < settleTime);
    return isLasting && this.chaos.cluster.host.clock.now() - ended < lingeringMax;
  }

  private confirmWrites(): Promise<boolean> {
    const confirm = (signal: AbortSignal) => unlessAborted(this.probes.writes.confirm(), signal);
    return withDeadline(this.chaos.cluster.host.timers, 2 * answerTimeout, confirm, this.signal).then(
      () => true,
      () => false,
    );
  }

  private async keepExamining(signal: AbortSignal): Promise<void> {
    const { examine, host } = this.chaos.cluster;
    if (!examine) return;
    await this.until(this.from + examinationDelay, () => signal.aborted || isNoticed(this.view()));
    while (!signal.aborted) {
      const from = host.clock.now();
      const problems = await unlessAborted(examine(), signal).catch((error: unknown) => {
        if (!signal.aborted) this.happenings.note('step', `the cluster could not be examined: ${messageOf(error)}`);
      });
      if (problems) this.examinations.push({ from, to: host.clock.now(), problems });
      await sleepOrStop(host.timers, examinationPause, signal);
    }
  }

  private until(deadline: Milliseconds, holds: () => boolean | Promise<boolean>, interval = tick): Promise<boolean> {
    const { chaos, signal } = this;
    const timeout = deadline - chaos.cluster.host.clock.now();
    return pollUntil(chaos.cluster, { timeout, interval, signal }, () => signal.aborted || holds());
  }
}
