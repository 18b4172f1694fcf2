import { serviceUnavailable } from '@orrery/api/objects';
import { type Operation, type OperationDescription, recordOperation } from '@orrery/history';
import { errorMessage, formatTime, type Milliseconds, type Timer } from '@orrery/runtime';
import type { ClusterState } from '../cluster/cluster-state.ts';
import type { ControlledCluster } from '../cluster/controlled-cluster.ts';
import type { OperationOptions, OperationQueue } from '../cluster/operation-queue.ts';
import { Restoration } from './restoration.ts';
import type { Snapshot } from './snapshot-file.ts';

const retryDelay: Milliseconds = 2_000;

/** Sees a restore through: retries one that failed halfway, and keeps its entry in the history open until then. */
export class Restorer {
  private readonly restoration: Restoration;
  private retry: { readonly timer: Timer; readonly reason: string } | undefined;
  private readonly openEntries = new Map<Snapshot, Operation | undefined>();

  constructor(
    private readonly cluster: ControlledCluster,
    state: ClusterState,
    private readonly queue: OperationQueue,
  ) {
    this.restoration = new Restoration(cluster, state);
  }

  get isUnfinished(): boolean {
    return this.restoration.unfinished !== undefined;
  }

  /** Why a restore is unfinished. */
  get problem(): string | undefined {
    return this.retry?.reason;
  }

  /** Within a turn. It takes the place of a restore that is unfinished. */
  async restore(snapshot: Snapshot, options: OperationOptions): Promise<void> {
    const { clock, operations } = this.cluster;
    const restore = () =>
      this.queue.run('the restore', options, (operation) => this.restoration.restore(snapshot, operation));
    this.retry?.timer.cancel();
    this.retry = undefined;
    if (!this.openEntries.has(snapshot))
      this.openEntries.set(snapshot, await operations?.report({ ...entryOf(snapshot), isOver: false }));
    try {
      await (typeof clock === 'string' ? restore() : clock.during(restore));
    } catch (error) {
      await this.closeEntries(snapshot, errorMessage(error));
      throw this.isUnfinished ? this.retryLater(error) : error;
    }
    if (typeof clock !== 'string' && clock.isPaused) clock.setNow(snapshot.timeMs);
    await this.closeEntries(snapshot, undefined);
  }

  /** Within a turn: tries an unfinished restore again. */
  async finish(options: OperationOptions): Promise<void> {
    if (this.restoration.unfinished) await this.restore(this.restoration.unfinished, options);
  }

  /** As `Restoration.load`. */
  load(snapshot: Snapshot, overlay: boolean): Promise<void> {
    const entry = entryOf(snapshot);
    return recordOperation(this.cluster.operations, entry, () =>
      this.queue.run(`the ${entry.kind}`, {}, (operation) => this.restoration.load(snapshot, operation, overlay)),
    );
  }

  stop(): void {
    this.restoration.abandon();
    this.retry?.timer.cancel();
  }

  private async closeEntries(tried: Snapshot, failure: string | undefined): Promise<void> {
    for (const [snapshot, entry] of this.openEntries) {
      if (snapshot === this.restoration.unfinished) continue;
      this.openEntries.delete(snapshot);
      const error = snapshot === tried ? failure : 'another restore took its place';
      await this.cluster.operations?.report({ ...entryOf(snapshot), ...entry, isOver: true, error });
    }
  }

  private retryLater(cause: unknown): Error {
    const { timers, logger } = this.cluster.host;
    const reason = `a restore is incomplete, and writes are rejected until a retry succeeds: ${errorMessage(cause)}`;
    const retry = () =>
      this.queue.inTurn(() => this.finish({})).catch((error: unknown) => logger.warn('restore failed', { error }));
    if (!this.queue.isStopped) this.retry = { reason, timer: timers.after(retryDelay, retry) };
    return serviceUnavailable(reason);
  }
}

function entryOf({ origin, timeMs }: Snapshot): OperationDescription {
  const kind = origin?.kind === 'restore' || origin?.kind === 'import' ? origin.kind : 'fork';
  const subject = origin?.subject || (kind === 'fork' ? `a snapshot taken at ${formatTime(timeMs)}` : undefined);
  return { kind, user: origin?.user || 'system:admin', subject };
}
