import type { StreamKey } from '@orrery/bus';
import type { Host, Milliseconds, Timer } from '@orrery/runtime';
import { alertInterval, type ProbePace, type RevisionHistory, type UnitHealth } from '@orrery/service';
import type { BrokerUnit } from '../broker-unit.ts';
import { BrokerDiagnoser, type Diagnosis } from './broker-diagnoser.ts';
import { BrokerRepairs } from './broker-repairs.ts';
import type { EventKeeper } from './event-keeper.ts';
import { EventStreamDiagnoser, type EventStreamDiagnosis } from './event-stream-diagnoser.ts';
import type { KnownStreams } from './known-streams.ts';
import { ReplicaAudits } from './replica-audits.ts';
import type { ServerCopy } from './server-copy.ts';

/** Longer than an election. */
const troubledAfter: Milliseconds = 10_000;

type FullDiagnosis = Diagnosis & { readonly events: EventStreamDiagnosis };

export interface BrokerSupervisorParts {
  readonly keeper: EventKeeper;
  readonly known: KnownStreams;
  /** By the name of the server. */
  readonly copies: ReadonlyMap<string, ServerCopy>;
  readonly units: readonly BrokerUnit[];
  readonly revisions: RevisionHistory;
  readonly pace?: ProbePace;
  /** The streams of the users' services. */
  readonly declared?: readonly StreamKey[];
  /** That of storage's leader, where one responds. */
  storageRevision(): Promise<number | undefined>;
  readonly host: Host;
}

/** Probes the NATS servers, and restarts those that do not recover by themselves. See docs/adr/0048. */
export class BrokerSupervisor {
  private readonly diagnoser: BrokerDiagnoser;
  private readonly eventDiagnoser: EventStreamDiagnoser;
  private readonly audits: ReplicaAudits;
  private readonly repairs: BrokerRepairs;
  private probing: Promise<FullDiagnosis> | undefined;
  private probes: Timer | undefined;
  private isChecking = false;
  private unhealthySince: Milliseconds | undefined;

  constructor(private readonly parts: BrokerSupervisorParts) {
    const { units, host, revisions } = parts;
    const names = units.map(({ instance }) => instance);
    this.diagnoser = new BrokerDiagnoser(host.clock, revisions);
    this.eventDiagnoser = new EventStreamDiagnoser(units.length, parts.known, host.clock);
    this.audits = new ReplicaAudits(units.map(({ server }) => server));
    this.repairs = new BrokerRepairs(names, host);
  }

  start(): void {
    const { host, pace, units, declared = [], known } = this.parts;
    const isDue = pace?.schedule() ?? (() => true);
    this.probes ??= host.timers.every(alertInterval, () => {
      // Each probe records how far the users' events have come, by which a loss is noticed.
      const isSimple = units.length === 1 && declared.length === 0 && known.all.size === 0;
      if (this.unhealthySince !== undefined) pace?.alert();
      if (isDue() || !isSimple) this.check();
    });
  }

  stop(): void {
    this.probes?.cancel();
    this.probes = undefined;
  }

  /** The servers have not all been healthy for a while. */
  get isTroubled(): boolean {
    const { unhealthySince } = this;
    return unhealthySince !== undefined && this.parts.host.clock.monotonic() - unhealthySince >= troubledAfter;
  }

  /** From a fresh probe. */
  async healthOf(name: string): Promise<UnitHealth> {
    const { brokers } = await this.diagnose();
    return brokers.get(name)?.health ?? { healthy: false, message: 'starting', version: '' };
  }

  /** Before the servers stop. */
  async saveSequences(): Promise<void> {
    const { units, keeper, known } = this.parts;
    if (!(await keeper.hasEvents())) return;
    const observations = await Promise.all(units.map((unit) => unit.observe()));
    this.eventDiagnoser.diagnose(
      observations.filter((observed) => observed !== undefined),
      await keeper.storedStreams(),
    );
    await known.save();
  }

  /** Probes now, and repairs what is due. */
  check(): void {
    if (this.isChecking || this.probes === undefined) return;
    this.isChecking = true;
    this.repair()
      .catch((error: unknown) => this.parts.host.logger.warn('NATS servers not checked', { error }))
      .finally(() => {
        this.isChecking = false;
      });
  }

  private async repair(): Promise<void> {
    const { units, host, keeper, known, copies } = this.parts;
    if (!keeper.isRebuilding) for (const copy of copies.values()) void copy.scrubIfDue();
    const diagnosis = await this.diagnose();
    await known.save();
    const isHealthy = units.every((unit) => !unit.isWanted || diagnosis.brokers.get(unit.instance)?.health.healthy);
    this.unhealthySince = isHealthy ? undefined : (this.unhealthySince ?? host.clock.monotonic());
    const isOneStarting = keeper.isRebuilding || units.some(({ isStarting }) => isStarting);
    const repair = this.probes && this.repairs.next(diagnosis, isOneStarting);
    if (!repair) return;
    host.logger.warn('restarting NATS servers', { ...repair });
    if (repair.isForEvents || (repair.brokers.length > 1 && (await keeper.hasEvents())))
      return keeper.rebuild(repair.reason);
    const chosen = units.filter(({ instance }) => repair.brokers.includes(instance));
    // The repair of a damaged copy needs the consumers' latest positions.
    const restart = (unit: BrokerUnit) => (copies.get(unit.instance)?.problem ? unit.restart() : unit.kill());
    await Promise.all(chosen.map((unit) => (repair.discards ? unit.rebuild() : restart(unit))));
  }

  /** Callers share a probe that is under way. */
  diagnose(): Promise<FullDiagnosis> {
    this.probing ??= this.probe().finally(() => {
      this.probing = undefined;
    });
    return this.probing;
  }

  private async probe(): Promise<FullDiagnosis> {
    const { units, storageRevision, keeper, known, copies } = this.parts;
    const [stored, revision, observations] = await Promise.all([
      keeper.storedStreams(),
      storageRevision(),
      Promise.all(units.map((unit) => unit.observe())),
    ]);
    for (const stream of await this.audits.diverged(stored)) known.distrust(stream);
    // A server may have ended while the slowest probe took its time.
    const current = observations.filter((observed, index) => observed?.processId === units[index]?.server.processId);
    const running = current.flatMap((observed) =>
      observed ? [{ ...observed, damage: copies.get(observed.name)?.problem }] : [],
    );
    const diagnosis = this.diagnoser.diagnose(running, revision);
    const events = this.eventDiagnoser.diagnose(running, stored);
    const brokers = [...diagnosis.brokers].map(([name, broker]) => {
      const problem = broker.health.message || events.problems.get(name);
      const health = known.withLosses({ ...broker.health, healthy: !problem, message: problem ?? '' });
      return [name, { ...broker, health }] as const;
    });
    const stuckEvents = events.stuck && !(await keeper.fullUnit()) ? events.stuck : undefined;
    return { ...diagnosis, brokers: new Map(brokers), stuckEvents, events };
  }
}
