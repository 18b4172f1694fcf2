import type { Host, Milliseconds, Timer } from '@orrery/runtime';
import type { BrokerUnit } from '../broker-unit.ts';
import type { RevisionHistory } from '../revision-history.ts';
import type { UnitHealth } from '../unit.ts';
import { BrokerDiagnoser, type Diagnosis } from './broker-diagnoser.ts';
import { BrokerRepairs } from './broker-repairs.ts';

const probeInterval: Milliseconds = 1_000;
/** Longer than an election. */
const troubledAfter: Milliseconds = 10_000;

export interface BrokerSupervisorParts {
  readonly units: readonly BrokerUnit[];
  readonly revisions: RevisionHistory;
  /** That of storage's leader, where one responds. */
  storageRevision(): Promise<number | undefined>;
  readonly host: Host;
}

/** Probes the NATS servers, and restarts those that do not recover by themselves. See docs/adr/0048. */
export class BrokerSupervisor {
  private readonly diagnoser: BrokerDiagnoser;
  private readonly repairs: BrokerRepairs;
  private probing: Promise<Diagnosis> | undefined;
  private probes: Timer | undefined;
  private isChecking = false;
  private unhealthySince: Milliseconds | undefined;

  constructor(private readonly parts: BrokerSupervisorParts) {
    const { units, host, revisions } = parts;
    const names = units.map(({ instance }) => instance);
    this.diagnoser = new BrokerDiagnoser(host.clock, revisions);
    this.repairs = new BrokerRepairs(names, host);
  }

  start(): void {
    this.probes ??= this.parts.host.timers.every(probeInterval, () => this.check());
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
    const { units, host } = this.parts;
    const diagnosis = await this.diagnose();
    const isHealthy = units.every((unit) => !unit.isWanted || diagnosis.brokers.get(unit.instance)?.health.healthy);
    this.unhealthySince = isHealthy ? undefined : (this.unhealthySince ?? host.clock.monotonic());
    const isOneStarting = units.some(({ isStarting }) => isStarting);
    const repair = this.probes && this.repairs.next(diagnosis, isOneStarting);
    if (!repair) return;
    host.logger.warn('restarting NATS servers', { ...repair });
    const chosen = units.filter(({ instance }) => repair.brokers.includes(instance));
    await Promise.all(chosen.map((unit) => (repair.discards ? unit.rebuild() : unit.kill())));
  }

  /** Callers share a probe that is under way. */
  private diagnose(): Promise<Diagnosis> {
    this.probing ??= this.probe().finally(() => {
      this.probing = undefined;
    });
    return this.probing;
  }

  private async probe(): Promise<Diagnosis> {
    const { units, storageRevision } = this.parts;
    const [revision, observations] = await Promise.all([
      storageRevision(),
      Promise.all(units.map((unit) => unit.observe())),
    ]);
    // A server may have ended while the slowest probe took its time.
    const current = observations.filter((observed, index) => observed?.processId === units[index]?.server.processId);
    return this.diagnoser.diagnose(
      current.filter((observed) => observed !== undefined),
      revision,
    );
  }
}
