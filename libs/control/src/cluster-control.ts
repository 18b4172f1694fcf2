import { badRequest, chosenVersion, isBefore, timeout as timedOut } from '@orrery/api/objects';
import { formatDuration, type Milliseconds, parseDuration, Turns } from '@orrery/runtime';
import type { ClusterClock } from './cluster/cluster-clock.ts';
import { ClusterState } from './cluster/cluster-state.ts';
import type { ControlledCluster } from './cluster/controlled-cluster.ts';
import { FaultTable } from './faults/fault-table.ts';
import { Restoration } from './snapshot/restoration.ts';
import type { Snapshot } from './snapshot/snapshot-file.ts';
import { SnapshotStore } from './snapshot/snapshot-store.ts';

export interface SettleOptions {
  /** The real time for which no client must have sent a request. */
  readonly quietPeriod?: string | undefined;
  readonly timeout?: string | undefined;
}

const hour: Milliseconds = 3_600_000;
/** A leap year. */
const advanceMax: Milliseconds = 8784 * hour;
/** Of the cluster's time: longer than the controllers' batching and first retries. */
const settleWindow: Milliseconds = 2_000;

/** The operations of the control API. Those that change time or objects run one at a time. Throws `ApiError` and `SnapshotError`. */
export class ClusterControl {
  readonly faults: FaultTable;
  readonly snapshots: SnapshotStore;
  private readonly state: ClusterState;
  private readonly turns = new Turns();

  constructor(readonly cluster: ControlledCluster) {
    this.faults = new FaultTable(cluster);
    this.snapshots = new SnapshotStore(cluster.disk);
    this.state = new ClusterState(cluster);
  }

  get now(): Milliseconds {
    const { clock, host } = this.cluster;
    return (typeof clock === 'string' ? host.clock : clock).now();
  }

  get isPaused(): boolean {
    const { clock } = this.cluster;
    return typeof clock !== 'string' && clock.isPaused;
  }

  async advance(duration: string, signal: AbortSignal): Promise<void> {
    const by = durationOf('duration', duration, advanceMax);
    await this.adjust((clock) => clock.advance(by, signal));
  }

  setPaused(isPaused: boolean): Promise<void> {
    return this.adjust(async (clock) => clock.setPaused(isPaused));
  }

  /** Resolves after a quiet period and a window of the cluster's time in which no API server had a request that is a sign of work. */
  async settle({ quietPeriod = '500ms', timeout = '1m' }: SettleOptions, signal: AbortSignal): Promise<void> {
    const { host } = this.cluster;
    const [quiet, limit] = [durationOf('quietPeriod', quietPeriod, hour), durationOf('timeout', timeout, hour)];
    const deadline = host.clock.monotonic() + limit;
    for (let before = await this.state.activity(); !signal.aborted; ) {
      if (quiet > 0) await this.cluster.wait(quiet, signal);
      await this.letWindowPass(signal);
      const after = await this.state.activity();
      const busy = after.find(({ count, inFlight }, at) => inFlight > 0 || count !== before[at]?.count);
      if (busy === undefined) return;
      if (host.clock.monotonic() >= deadline)
        throw timedOut(`the cluster has not settled within ${timeout}; the last request was ${busy.last}`);
      before = after;
    }
  }

  /** Without a name; see `save`. */
  snapshot(): Promise<Snapshot> {
    return this.inTurn(() => this.take());
  }

  save(name: string): Promise<Snapshot> {
    return this.inTurn(() => this.snapshots.create(name, () => this.take()));
  }

  /** Also ends the faults of the control API. */
  restore(snapshot: Snapshot): Promise<void> {
    const { cluster } = this;
    const restore = async (): Promise<void> => {
      this.checkVersion(snapshot);
      await this.faults.deleteAll();
      await new Restoration(cluster, this.state, snapshot).restore();
    };
    if (typeof cluster.clock === 'string') return this.inTurn(restore);
    return this.adjust(async (clock) => {
      await clock.during(restore);
      if (clock.isPaused) clock.setNow(snapshot.timeMs);
    });
  }

  /** Fills a new cluster, of which only storage and the API servers run yet. */
  load(snapshot: Snapshot): Promise<void> {
    this.checkVersion(snapshot);
    return new Restoration(this.cluster, this.state, snapshot).load();
  }

  private async take(): Promise<Snapshot> {
    const nodes = this.cluster.units().flatMap(({ service, instance }) => (service === 'kubelet' ? instance : []));
    const objects = await this.state.read();
    return { timeMs: this.now, nodes, objects, kubernetesVersion: this.cluster.kubernetesVersion };
  }

  private checkVersion(snapshot: Snapshot): void {
    const [saved, own] = [chosenVersion(snapshot), chosenVersion(this.cluster)];
    if (isBefore(own, saved)) throw badRequest(`a snapshot of Kubernetes ${saved} cannot be downgraded to ${own}`);
  }

  private letWindowPass(signal: AbortSignal): Promise<void> {
    const { cluster } = this;
    if (cluster.letTimePass) return cluster.letTimePass(settleWindow);
    if (typeof cluster.clock === 'string') return cluster.wait(settleWindow, signal);
    return this.adjust((clock) => clock.advance(clock.isPaused ? 0 : settleWindow, signal));
  }

  private async adjust(change: (clock: ClusterClock) => Promise<void>): Promise<void> {
    const { clock } = this.cluster;
    if (typeof clock === 'string') throw badRequest(`the clock of this cluster cannot be changed: ${clock}`);
    await this.inTurn(async () => {
      await change(clock);
      await this.cluster.clockChanged?.();
    });
  }

  private inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.turns.take('', work);
  }
}

function durationOf(name: string, text: string, max: Milliseconds): Milliseconds {
  const duration = text.length <= 64 ? parseDuration(text) : undefined;
  if (duration !== undefined && duration >= 0 && duration <= max) return duration;
  const range = `from 0s to ${formatDuration(max).replace('0m0s', '')}`;
  throw badRequest(`${name} must be ${range}, such as 90s or 1h30m, not ${JSON.stringify(text.slice(0, 64))}`);
}
