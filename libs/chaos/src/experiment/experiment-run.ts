import { recordOperation } from '@orrery/history';
import { formatDuration, type Milliseconds, sleepOrStop } from '@orrery/runtime';
import { type ChaosCluster, type ServiceInstance, userOf } from '../cluster/chaos-cluster.ts';
import { endFaults } from '../cluster/instance-orders.ts';
import { ChaosError, messageOf } from '../description/chaos-error.ts';
import { millisecondsOf } from '../description/check-value.ts';
import type { NamedExperiment } from '../description/experiment.ts';
import { type Fault, kindOf } from '../description/fault.ts';
import { faultText } from '../description/fault-words.ts';
import type {
  EventOutcome,
  ExperimentResult,
  FaultRound,
  Happening,
  ProbeRecord,
  Verdict,
} from '../description/result.ts';
import { EventWatch } from '../events/event-watch.ts';
import { playFault } from '../faults/injection.ts';
import type { ProbeTrack } from '../probes/probe-track.ts';
import { RunningProbes } from '../probes/running-probes.ts';
import { hidingFault } from '../probes/stale-statuses.ts';
import { Changes } from './changes.ts';
import { Happenings } from './happenings.ts';
import { leftoversOf } from './leftovers.ts';
import { ProgressReports } from './progress-reports.ts';
import { RunProblems } from './run-problems.ts';
import { Stage } from './stage.ts';

export interface RunOptions {
  /** Ends the faults, and the run as `Aborted`. */
  readonly signal?: AbortSignal;
  /** Told of the steps as they are taken. */
  readonly listener?: (happening: Happening) => void;
  /** Names the run's namespace and faults: up to 36 characters of a DNS label. Default: a new one. */
  readonly id?: string;
  /** An experiment with a command probe ends as `Inconclusive`. */
  readonly rejectsCommands?: boolean;
  /** Recovery is judged no sooner after the faults. Default: the interval, or a second. */
  readonly settleTime?: Milliseconds;
  /** Recovery includes that each service with waiting events handles one. */
  readonly awaitsConsumers?: boolean;
  /** The run ends without waiting until its objects are gone, where none is the user's. */
  readonly skipsLeftovers?: boolean;
}

/** Of each round; a result goes into an object's status. */
const targetsMax = 10;
/** Services are asked about their health no more often, and recovery is not judged sooner. */
const paceMin: Milliseconds = 1_000;
const looseningAdvice = 'to let such a run pass, set strict: false in its spec, or give --strict=false';

export function runNamespace(id: string): string {
  return `chaos-${id}`;
}

/** Ends what a run has left, also one whose runner has died. `signal` ends the patience with an API that does not answer. */
export async function clearRun(
  cluster: ChaosCluster,
  id: string,
  signal: AbortSignal,
  stage = new Stage(cluster, runNamespace(id)),
): Promise<void> {
  await endFaults(cluster, `${id}/`);
  await stage.close(signal);
}

/** One run of a checked experiment: steady state, faults, recovery, verdict. */
export class ExperimentRun {
  private readonly id: string;
  private readonly stage: Stage;
  private readonly probes: RunningProbes;
  private readonly happenings: Happenings;
  private readonly problems: RunProblems;
  private readonly changes: Changes;
  private unnoticedChanges: string[] = [];
  /** The faults could begin. */
  hasBegun = false;
  private readonly rounds: FaultRound[] = [];
  private readonly warnings: string[] = [];
  private events: EventOutcome | undefined;
  /** The indexes of the faults that have struck, and of those that may have. */
  private readonly strikes = new Map<number, 'known' | 'unknown'>();
  private readonly over = new AbortController();
  private readonly signal: AbortSignal;
  private readonly interval: Milliseconds;
  private readonly recovery: Milliseconds;
  private from: Milliseconds = 0;
  private watching: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly cluster: ChaosCluster,
    private readonly experiment: NamedExperiment,
    private readonly options: RunOptions = {},
  ) {
    this.id = options.id ?? cluster.host.ids.suffix(8);
    this.interval = millisecondsOf(experiment.spec.interval, 1_000);
    this.recovery = millisecondsOf(experiment.spec.recovery, 120_000);
    this.stage = new Stage(cluster, runNamespace(this.id));
    this.probes = new RunningProbes(cluster, this.interval);
    this.happenings = new Happenings(cluster, options.listener);
    this.changes = new Changes(cluster, experiment.spec, this.stage, this.happenings);
    this.signal = AbortSignal.any([this.over.signal, ...(options.signal ? [options.signal] : [])]);
    this.problems = new RunProblems(cluster, this.stage.namespace, this.signal);
  }

  /** What goes wrong is told by the verdict. */
  run(): Promise<ExperimentResult> {
    const { cluster, experiment, stage } = this;
    // Not `setup`, which may hold Secrets.
    const { question, faults, probes } = experiment.spec;
    const entry = { user: userOf(cluster), subject: experiment.metadata.name, question, targets: [stage.namespace] };
    return recordOperation(
      cluster.operations,
      { kind: 'experiment', ...entry, details: { faults, probes } },
      async (amend) => {
        const result = await this.runToVerdict();
        amend({ verdict: result.verdict, details: { faults, probes, result } });
        return result;
      },
    );
  }

  private async runToVerdict(): Promise<ExperimentResult> {
    const { clock } = this.cluster.host;
    this.from = clock.now();
    const { metadata, spec } = this.experiment;
    const reports = new ProgressReports(this.cluster, metadata.name, () =>
      this.probes.tracks.map(({ state }) => state),
    );
    reports.start();
    const judged = await this.conduct().catch((error: unknown) => this.ended('Inconclusive', messageOf(error)));
    const to = clock.now();
    const problems = judged.verdict === 'Passed' || this.signal.aborted ? [] : await this.problems.sentences();
    const outcome = { ...judged, ...((await this.clear()) && (await this.judgeLeftovers(judged.verdict, problems))) };
    await reports.end(outcome.verdict);
    const { question, lesson = '', seed = 1 } = spec;
    const rounds = this.rounds.toSorted((one, other) => one.from - other.from);
    const { from, happenings } = this;
    return {
      name: metadata.name,
      question,
      lesson,
      seed,
      ...outcome,
      from,
      to,
      rounds,
      ...(this.warnings.length > 0 && { warnings: this.warnings }),
      ...(this.events && { events: this.events }),
      ...(problems.length > 0 && { problems }),
      happenings: happenings.sorted(),
    };
  }

  private async conduct() {
    const { cluster, stage, probes, happenings, signal, recovery } = this;
    const { setup = [], probes: wanted } = this.experiment.spec;
    if (this.options.rejectsCommands && wanted.some(({ kind }) => kind === 'command'))
      throw new ChaosError('command probes need orrery chaos controller --allow-commands');
    await stage.open(signal);
    for (const object of setup) await stage.apply(object, signal);
    probes.start(wanted, { id: `${this.id}/`, namespace: stage.namespace });
    if (!(await probes.areSteady(recovery, signal)))
      return this.judged('Inconclusive', 'no steady state before the faults');

    const watch = cluster.events && new EventWatch(cluster.events, cluster.host, signal);
    if (watch) await watch.start();
    this.from = cluster.host.clock.now();
    this.hasBegun = true;
    for (const track of probes.tracks) track.beginAt(this.from);
    probes.onObjection = () => this.problems.noteObjection();
    happenings.note('step', `steady state, in the namespace ${stage.namespace}`, { at: this.from });
    const pace = Math.max(this.interval, paceMin);
    this.watching = Promise.allSettled(cluster.instances.map((one) => happenings.watchHealth(one, pace, signal)));
    await this.disturb();
    signal.throwIfAborted();

    happenings.note('step', 'faults and changes are over');
    // A kill is over before anybody has noticed it.
    await sleepOrStop(cluster.host.timers, this.options.settleTime ?? pace, signal);
    const isSteady = await probes.allHold(recovery, signal);
    if (isSteady) happenings.note('step', 'steady state again');
    if (watch) await this.checkEvents(watch, isSteady);
    if (isSteady) this.unnoticedChanges = await this.changes.unnoticed(probes.tracks);
    for (const doubt of this.doubts) this.warn(doubt);
    const isCutShort = probes.tracks.some((track) => track.isViolated);
    return this.judged('Failed', isCutShort ? undefined : `does not hold ${formatDuration(recovery)} after the faults`);
  }

  private async checkEvents(watch: EventWatch, isSteady: boolean): Promise<void> {
    // The probes are judged as they are now, however long this takes.
    const stopped = this.probes.stop();
    this.events = await watch.outcome(isSteady ? this.recovery : 0, isSteady && this.options.awaitsConsumers === true);
    await stopped;
    for (const text of this.unwatchedEvents) this.warn(text);
    for (const text of watch.problems) this.happenings.note('step', text);
  }

  /** Plays faults and changes side by side. The first one that cannot be carried out ends the others. */
  private async disturb(): Promise<void> {
    const { cluster, stage, happenings } = this;
    const { faults, seed = 1, strict = true } = this.experiment.spec;
    const struck = new Map<Fault, ServiceInstance[]>();
    this.probes.staleness = (probe, answer) => {
      const hiding = strict && hidingFault(probe, answer, struck);
      return hiding ? `statuses may be out of date during ${faultText(hiding)}` : undefined;
    };
    const failed = new AbortController();
    const signal = AbortSignal.any([this.signal, failed.signal]);
    const beginnings = faults.map(() => Promise.withResolvers<void>());
    const played = faults.map((fault, index) =>
      playFault(
        cluster,
        { fault, id: `${this.id}/${index}/`, seed: `${seed}/${index}`, namespace: stage.namespace, signal },
        {
          begun: (targets, at) => {
            beginnings[index]?.resolve();
            struck.set(
              fault,
              cluster.instances.filter(({ unit }) => targets.includes(unit)),
            );
            happenings.note('step', `${faultText(fault)} begins: ${targets.join(', ') || 'chance spares all'}`, { at });
          },
          ended: (round) => {
            struck.delete(fault);
            this.rounds.push({ ...round, targets: shortened(round.targets) });
            if (round.strikes > 0) this.strikes.set(index, 'known');
            else if (round.isLowerBound && !this.strikes.has(index)) this.strikes.set(index, 'unknown');
          },
          warned: (warning) => this.warn(warning),
        },
      ),
    );
    // A change that overtook its fault would test nothing.
    const begun = faults.flatMap(({ after }, index) =>
      millisecondsOf(after) > 0 ? [] : Promise.race([beginnings[index]?.promise, played[index]]),
    );
    const changed = this.changes.make(Promise.allSettled(begun), signal);
    void Promise.allSettled([...begun, ...changed]).then(() => {
      for (const track of this.probes.tracks) track.changedAt(cluster.host.clock.now());
    });
    await Promise.all([...played, ...changed].map((work) => work.catch((error: unknown) => failed.abort(error))));
    if (failed.signal.aborted) throw failed.signal.reason;
  }

  private warn(warning: string): void {
    this.warnings.push(warning);
    this.happenings.note('step', `warning: ${warning}`);
  }

  private get doubts(): string[] {
    return [...this.probes.tracks.flatMap(({ doubt }) => doubt ?? []), ...this.unnoticedChanges];
  }

  private get unwatchedEvents(): string[] {
    return this.events?.unchecked.map((text) => `lost events would go unnoticed. ${text}`) ?? [];
  }

  private get idleFaults(): string[] {
    return this.experiment.spec.faults.flatMap((fault, index) => {
      const strikes = this.strikes.get(index);
      if (strikes === 'known' || !mustStrike(kindOf(fault))) return [];
      return `the fault "${faultText(fault)}" ${strikes ? 'may not have struck' : 'never struck'}`;
    });
  }

  /** `verdict` is that of a run against which a probe objects. */
  private judged(verdict: Verdict, missed: string | undefined) {
    const isExcused = ({ within }: ProbeTrack) => within !== undefined && !this.hasBegun;
    const probes = this.probes.tracks.map((track) => track.record(isExcused(track) ? undefined : missed));
    const objections = probes.flatMap(({ claim, objection }) => (objection ? [`"${claim}" ${objection}`] : []));
    const { lost = [], unavailable = [], stalled = [] } = this.events ?? {};
    objections.push(...lost.map((text) => `stored events were lost: ${text}`));
    if (objections.length > 0) return this.ended(verdict, objections.join('; '), probes);
    if (verdict === 'Inconclusive') return this.ended(verdict, missed ?? '', probes);
    const open = [...unavailable.map((name) => `the stream ${name} cannot be read after the faults`), ...stalled];
    if (open.length > 0) return this.ended('Inconclusive', open.join('; '), probes);
    const { faults, strict = true } = this.experiment.spec;
    const hasStruck = faults.some((fault, index) => this.strikes.get(index) === 'known' && kindOf(fault) !== 'clock');
    if (!hasStruck && faults.map(kindOf).some(mustStrike)) {
      const isUnknown = this.rounds.some(({ strikes, isLowerBound }) => strikes === 0 && isLowerBound);
      const reason = isUnknown ? 'it is unknown whether the faults have struck' : 'the faults have struck nothing';
      return this.ended('Inconclusive', reason, probes);
    }
    const gaps = strict ? [...this.idleFaults, ...this.doubts, ...this.unwatchedEvents] : [];
    if (gaps.length > 0) return this.ended('Inconclusive', `${gaps.join('; ')} (${looseningAdvice})`, probes);
    return this.ended('Passed', 'all probes held, within what they tolerate', probes);
  }

  private ended(verdict: Verdict, reason: string, records?: ProbeRecord[]) {
    const isAborted = this.options.signal?.aborted === true;
    const probes = (!isAborted && records) || this.probes.tracks.map((track) => track.record(undefined));
    return isAborted
      ? { verdict: 'Aborted' as const, reason: 'it was ended early', probes }
      : { verdict, reason, probes };
  }

  /** Returns whether the namespace has been deleted. */
  private async clear(): Promise<boolean> {
    const { cluster, happenings, stage } = this;
    this.over.abort();
    await Promise.all([this.probes.stop(), this.watching]);
    const missing = (what: string) => (error: unknown) => happenings.note('step', `${what}: ${messageOf(error)}`);
    await happenings.addEvents(stage.namespace, this.from).catch(missing('events are not known'));
    const signal = this.options.signal ?? new AbortController().signal;
    const cleared = clearRun(cluster, this.id, signal, stage).then(() => true);
    return (await cleared.catch(missing(`the namespace ${stage.namespace} is left`))) === true;
  }

  /** Only a run that has passed gets another verdict. Any other has them among its `problems`. */
  private async judgeLeftovers(verdict: Verdict, problems: string[]) {
    const { signal = new AbortController().signal, skipsLeftovers } = this.options;
    if (skipsLeftovers || !this.hasBegun || signal.aborted) return undefined;
    const left = await leftoversOf(this.cluster, this.stage, verdict === 'Failed' ? 0 : this.recovery, signal);
    if (signal.aborted) return { verdict: 'Aborted' as const, reason: 'it was ended early' };
    if (left === undefined) return undefined;
    const isLoose = left.kind === 'unfinished' && this.experiment.spec.strict === false;
    if (left.kind === 'unattended' || isLoose) this.warn(left.text);
    else if (verdict === 'Failed' || (verdict !== 'Passed' && left.kind !== 'stuck')) problems.push(left.text);
    else return { verdict: left.kind === 'stuck' ? ('Failed' as const) : ('Inconclusive' as const), reason: left.text };
    return undefined;
  }
}

/** A skewed clock strikes whether or not anything reads it, and an eviction that a budget refuses is an answer. */
function mustStrike(kind: string): boolean {
  return kind !== 'clock' && kind !== 'evict';
}

function shortened(targets: readonly string[]): readonly string[] {
  return targets.length > targetsMax
    ? [...targets.slice(0, targetsMax), `${targets.length - targetsMax} more`]
    : targets;
}
