import { storedVersion } from '@orrery/api/basics';
import { badRequest, chosenVersion, isBefore, timeout as timedOut } from '@orrery/api/objects';
import { recordOperation } from '@orrery/history';
import { formatDuration, type Milliseconds } from '@orrery/runtime';
import { advanceClock } from './cluster/advance-clock.ts';
import { checkedDuration, type Duration, hour } from './cluster/checked-duration.ts';
import type { ClusterClock } from './cluster/cluster-clock.ts';
import { ClusterState } from './cluster/cluster-state.ts';
import type { ControlledCluster } from './cluster/controlled-cluster.ts';
import { type OperationOptions, OperationQueue } from './cluster/operation-queue.ts';
import type { RunningOperation } from './cluster/running-operation.ts';
import { FaultTable } from './faults/fault-table.ts';
import { awaitRestored, type RestoreOutcome } from './snapshot/await-restored.ts';
import { readExecWrites } from './snapshot/exec-writes.ts';
import { interruptedRestore } from './snapshot/restore-intent.ts';
import { Restorer } from './snapshot/restorer.ts';
import type { Snapshot } from './snapshot/snapshot-file.ts';
import { SnapshotStore } from './snapshot/snapshot-store.ts';
import { removeUnusedVolumes, takeWithVolumes } from './snapshot/volume-snapshots.ts';

export interface SettleOptions {
  /** The real time for which no client must have sent a request. */
  readonly quietPeriod?: Duration | undefined;
  readonly timeout?: Duration | undefined;
}

/** What an operation reports in its status. */
export interface Remarks {
  /** Released clients raise these, which fails pytest under `-W error`. So no check is added to them. */
  readonly warnings: readonly string[];
  /** Clients only print these. */
  readonly notices: readonly string[];
}

/** A leap year. */
const advanceMax: Milliseconds = 8784 * hour;
/** Of the cluster's time: longer than the controllers' batching and first retries. */
const settleWindow: Milliseconds = 2_000;
const testUser = 'system:admin';

/** The operations of the control API. Those that change time or objects run one at a time. Throws `ApiError` and `SnapshotError`. */
export class ClusterControl {
  readonly faults: FaultTable;
  readonly snapshots: SnapshotStore;
  private readonly state: ClusterState;
  private readonly queue: OperationQueue;
  private readonly restorer: Restorer;

  constructor(readonly cluster: ControlledCluster) {
    this.faults = new FaultTable(cluster);
    this.snapshots = new SnapshotStore(cluster.disk, cluster.vault);
    this.state = new ClusterState(cluster);
    this.queue = new OperationQueue(cluster);
    this.restorer = new Restorer(cluster, this.state, this.queue);
  }

  get now(): Milliseconds {
    return (this.clock ?? this.cluster.host.clock).now();
  }

  get isPaused(): boolean {
    return this.clock?.isPaused ?? false;
  }

  /** What the operation that is under way waits for. */
  get progress(): string | undefined {
    return this.queue.progress ?? this.restorer.problem;
  }

  get followers(): ClusterClock['followers'] {
    return this.clock?.followers;
  }

  /** Returns warnings. */
  async advance(
    duration: Duration,
    signal: AbortSignal,
    options: OperationOptions & { readonly waitForJobs?: boolean | undefined } = {},
  ): Promise<string[]> {
    const [by, clock] = [checkedDuration('duration', duration, advanceMax), this.adjustableClock()];
    const entry = { kind: 'advance', user: options.user ?? testUser, subject: textOf(duration) } as const;
    // A deadline in virtual time would be one of the timers that the advance fires.
    const timeout = clock.isVirtual ? null : options.timeout;
    return this.operate('the advance', { signal, timeout }, (operation) =>
      recordOperation(this.cluster.operations, entry, () =>
        advanceClock(this.cluster, clock, by, operation, options.waitForJobs),
      ),
    );
  }

  /** Fires the timers that `advance` would, but a clock that follows the real time stays on it, unless a process follows that clock. */
  async runTimers(duration: Duration, signal: AbortSignal = new AbortController().signal): Promise<void> {
    const [by, clock] = [checkedDuration('duration', duration, advanceMax), this.adjustableClock()];
    if (!clock.followsRealTime || clock.followers?.size) return void (await this.advance(duration, signal));
    await this.operate('the timers', { signal }, async (operation) => {
      await clock.runTimers(by, operation.signal);
      operation.signal.throwIfAborted();
    });
  }

  async setPaused(isPaused: boolean, options: OperationOptions = {}): Promise<void> {
    const clock = this.adjustableClock();
    await this.operate('the pause', options, async () => {
      if (clock.isPaused === isPaused || clock.isVirtual) return clock.setPaused(isPaused);
      const entry = { kind: isPaused ? 'pause' : 'resume', user: options.user ?? testUser } as const;
      await recordOperation(this.cluster.operations, entry, async () => clock.setPaused(isPaused));
      await this.cluster.clockChanged?.();
    });
  }

  /** Resolves after a quiet period and a window of the cluster's time in which no API server had a request that is a sign of work. */
  async settle({ quietPeriod = '500ms', timeout = '1m' }: SettleOptions, signal: AbortSignal): Promise<void> {
    const { host } = this.cluster;
    const [quiet, limit] = [
      checkedDuration('quietPeriod', quietPeriod, hour),
      checkedDuration('timeout', timeout, hour),
    ];
    const deadline = host.clock.monotonic() + limit;
    if (this.restorer.isUnfinished) await this.operate('the settle', { signal }, async () => undefined);
    for (let before = await this.state.activity(); !signal.aborted;) {
      if (quiet > 0) await this.cluster.wait(quiet, signal);
      await this.letWindowPass(signal, Math.max(limit, 5 * settleWindow));
      const after = await this.state.activity();
      const busy = after.find(({ count, inFlight }, at) => inFlight > 0 || count !== before[at]?.count);
      if (busy === undefined) return;
      if (host.clock.monotonic() >= deadline)
        throw timedOut(`the cluster has not settled within ${textOf(timeout)}; the last request was ${busy.last}`);
      before = after;
    }
  }

  /** Without a name; see `save`. */
  snapshot(): Promise<Snapshot> {
    return this.operate('the save', {}, (operation) => this.take(operation));
  }

  save(
    name: string,
    options: OperationOptions & { readonly replace?: boolean | undefined; readonly volumes?: boolean | undefined } = {},
  ): Promise<Snapshot> {
    const { cluster, snapshots } = this;
    return this.operate('the save', options, (operation) => {
      const take = () => this.take(operation);
      const takeAll = () => this.withRunningClock(() => takeWithVolumes(cluster, name, operation, take));
      return snapshots
        .create(name, options.volumes ? takeAll : take, options.replace)
        .finally(() => removeUnusedVolumes(cluster, snapshots));
    });
  }

  async deleteSnapshot(name: string): Promise<void> {
    const { cluster, snapshots } = this;
    await snapshots.delete(name);
    if (cluster.volumes) await this.queue.inTurn(() => removeUnusedVolumes(cluster, snapshots));
  }

  /** Also ends the faults of the control API, and returns their warnings. `name` is for the history. */
  async restore(
    snapshot: Snapshot,
    options: OperationOptions & { readonly requireReady?: boolean | undefined } = {},
    name = '',
  ): Promise<Remarks> {
    this.checkVersion(snapshot);
    const origin = { kind: 'restore', user: options.user ?? testUser, subject: name };
    const endFaults = () =>
      this.queue.run('the restore', options, (operation) =>
        operation.wait('the faults to end', this.faults.deleteAll()),
      );
    return this.queue.inTurn(async () => {
      const warnings = await (this.clock?.during(endFaults) ?? endFaults());
      await this.restorer.restore({ ...this.withClock(snapshot), origin }, options);
      const { unready, stale, notices } = await this.awaitPods(snapshot, options);
      if (options.requireReady && unready.length + stale.length > 0)
        throw timedOut([...unready, ...stale, ...notices].join('; '));
      return { warnings: [...warnings, ...unready], notices: [...stale, ...notices] };
    });
  }

  /** Fills a new cluster, of which only storage and the API servers run yet. */
  load(snapshot: Snapshot): Promise<void> {
    this.checkVersion(snapshot);
    return this.restorer.load(this.withClock(snapshot), true);
  }

  /** After `load` and the start of the other services: waits for the pods as a restore does. */
  awaitLoaded(snapshot: Snapshot): Promise<RestoreOutcome> {
    return this.queue.inTurn(() => this.awaitPods(snapshot, {}));
  }

  /** Completes a restore that a crash has interrupted. Only storage and the API servers run yet. */
  async recover(): Promise<void> {
    await this.snapshots.removeLeftovers();
    await removeUnusedVolumes(this.cluster, this.snapshots);
    const snapshot = await interruptedRestore(this.cluster.disk, this.cluster.vault);
    if (snapshot) await this.restorer.load(snapshot, false);
  }

  /** Resolves when no operation is under way. */
  idle(): Promise<void> {
    return this.queue.inTurn(async () => undefined);
  }

  /** Ends the operation that is under way. An unfinished restore is left to the next start. */
  stop(): void {
    this.queue.stop();
    this.restorer.stop();
  }

  private get clock(): ClusterClock | undefined {
    return typeof this.cluster.clock === 'string' ? undefined : this.cluster.clock;
  }

  private async awaitPods(snapshot: Snapshot, options: OperationOptions): Promise<RestoreOutcome> {
    if (!this.cluster.volumes || !snapshot.volumes) return { unready: [], stale: [], notices: [] };
    return this.withRunningClock(() =>
      this.queue.run('the restore', { ...options, timeout: null }, (operation) =>
        operation.wait('the pods to be Ready again', awaitRestored(this.cluster, snapshot, operation.signal)),
      ),
    );
  }

  /** Services wait for timers when they stop and start. A paused clock is put back afterwards. */
  private async withRunningClock<T>(work: () => Promise<T>): Promise<T> {
    const { clock, now } = this;
    return clock?.isPaused ? clock.during(work).finally(() => clock.setNow(now)) : work();
  }

  private adjustableClock(): ClusterClock {
    if (this.clock) return this.clock;
    throw badRequest(`the clock of this cluster cannot be changed: ${this.cluster.clock}`);
  }

  private async take(operation: RunningOperation): Promise<Snapshot> {
    const kubernetesVersion = chosenVersion(this.cluster);
    const nodes = this.cluster.units().flatMap(({ service, instance }) => (service === 'kubelet' ? instance : []));
    const objects = await this.state.read(operation);
    return {
      timeMs: this.now,
      nodes,
      objects,
      kubernetesVersion,
      followsRealTime: this.clock?.followsRealTime ?? true,
      ...(await readExecWrites(this.cluster)),
    };
  }

  private checkVersion(snapshot: Snapshot): void {
    const [saved, own] = [storedVersion(snapshot), chosenVersion(this.cluster)];
    if (isBefore(own, saved)) throw badRequest(`a snapshot of Kubernetes ${saved} cannot be downgraded to ${own}`);
  }

  /** Decides whether the cluster goes to the real time or to the snapshot's. One that does not say leaves a cluster on real time, unless it is ahead. */
  private withClock(snapshot: Snapshot): Snapshot {
    const isReal = snapshot.followsRealTime ?? (this.clock?.followsRealTime === true && snapshot.timeMs <= this.now);
    return { ...snapshot, followsRealTime: isReal && !this.isPaused };
  }

  private letWindowPass(signal: AbortSignal, timeout: Milliseconds): Promise<void> {
    const { cluster, clock } = this;
    if (clock === undefined) return cluster.wait(settleWindow, signal);
    if (clock.isVirtual) return clock.runTimers(settleWindow, signal);
    return this.operate('the settle', { signal, timeout }, async (operation) => {
      operation.describe(() => clock.followers?.awaited ?? 'the requests in flight');
      await clock.runTimers(clock.isPaused ? 0 : settleWindow, operation.signal);
      if (!clock.followsRealTime) await cluster.clockChanged?.();
      operation.signal.throwIfAborted();
    });
  }

  /** No operation works on half of a restore. */
  private operate<T>(
    name: string,
    options: OperationOptions,
    work: (operation: RunningOperation) => Promise<T>,
  ): Promise<T> {
    return this.queue.inTurn(async () => {
      if (this.restorer.isUnfinished) await this.restorer.finish({ timeout: options.timeout ?? undefined });
      return this.queue.run(name, options, work);
    });
  }
}

function textOf(duration: Duration): string {
  return typeof duration === 'string' ? duration : formatDuration(duration);
}
