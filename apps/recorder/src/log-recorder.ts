import { isUnanswered, type Log, LogExpiredError, openRegistryLog, SlowConsumerError } from '@orrery/bus';
import { CheckpointTooLargeError, HistoryError, type Recording } from '@orrery/history';
import { registryv1, statusv1 } from '@orrery/proto';
import { Backoff, DiskFullError, errorMessage, type Milliseconds, sleepOrStop, type Timer } from '@orrery/runtime';
import type { HealthCheck, ServiceContext } from '@orrery/service';
import type { StoreSnapshots } from './store-snapshots.ts';

/** Of an empty store. */
const firstRevision = 1;
/** What a crash loses is read again from the log, which keeps ten minutes. */
const flushDelayMs = 10_000;
const retryBackoff = { initialMs: 100, maxMs: 5_000 };
/** Each attempt reads much of the store. */
const overLimitRetryMs = 60_000;
const revisionTimeoutMs = 1_000;
const catchUpTimeoutMs = 2_000;

interface Problem {
  readonly message: string;
  readonly reason?: statusv1.CheckReason;
}

/** Appends the registry log to the recording. No failure stops it: it reports the problem, and resumes with backoff. */
export class LogRecorder implements HealthCheck {
  readonly checkName = 'recording';
  /** Why the log is not consumed, and why what was consumed is not on disk. */
  private readonly problems = new Map<'consume' | 'flush', Problem>();
  /** The recording is known to be this cluster's, up to its last revision. */
  private isVerified = false;
  private isOpen = false;
  /** The last recorded state is too large to continue from. */
  private isOverLimit = false;
  /** Of the last checkpoint that this process has taken. */
  private snapshotRevision: number | undefined;
  private log: Log | undefined;
  private running: Promise<void> | undefined;
  private flushTimer: Timer | undefined;
  private readonly waiting = new Set<{ readonly revision: number; readonly end: () => void }>();
  private readonly stopping = new AbortController();
  private readonly backoff: Backoff;

  constructor(
    private readonly recording: Recording,
    private readonly snapshots: StoreSnapshots,
    private readonly context: ServiceContext,
  ) {
    this.backoff = new Backoff(retryBackoff, context.host.random);
  }

  onApplicationBootstrap(): void {
    this.running = this.run();
  }

  async beforeApplicationShutdown(): Promise<void> {
    this.stopping.abort();
    for (const { end } of this.waiting) end();
    await this.running;
    await this.flush();
    await this.recording.close();
  }

  health(): string | undefined {
    return this.problem?.message;
  }

  get healthReason(): statusv1.CheckReason | undefined {
    return this.problem?.reason;
  }

  private get problem(): Problem | undefined {
    return this.problems.get('consume') ?? this.problems.get('flush');
  }

  /** Waits briefly until the revision is recorded; by default, or if it is in the future, the store's current one. */
  async catchUp(wanted = Number.POSITIVE_INFINITY): Promise<void> {
    if (this.has(wanted)) return;
    const revision = Math.min(wanted, await this.currentRevision());
    if (this.has(revision) || this.stopping.signal.aborted || (this.problems.has('consume') && this.recording.last))
      return;
    await new Promise<void>((resolve) => {
      const end = (): void => {
        timer.cancel();
        this.waiting.delete(waiter);
        resolve();
      };
      const waiter = { revision, end };
      const timer = this.context.host.timers.after(catchUpTimeoutMs, end);
      this.waiting.add(waiter);
    });
  }

  private has(revision: number): boolean {
    return this.isVerified && (this.recording.last?.revision ?? -1) >= revision;
  }

  /** Without an API server, the log's end; without that either, 0. */
  private currentRevision(): Promise<number> {
    const { timers } = this.context.host;
    const logEnd = () =>
      new Promise<number>((resolve) => {
        const timer = timers.after(revisionTimeoutMs, () => resolve(0));
        void (this.log?.lastPosition() ?? Promise.resolve(0))
          .then(resolve, () => resolve(0))
          .finally(() => timer.cancel());
      });
    return this.snapshots.revision(revisionTimeoutMs, this.stopping.signal).catch(logEnd);
  }

  private async run(): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      try {
        await this.record();
      } catch (error) {
        // Opening cuts the newest segment at its first damaged block.
        if (error instanceof HistoryError) this.isOpen = false;
        this.isOverLimit ||= error instanceof CheckpointTooLargeError;
        if (!signal.aborted && !(error instanceof SlowConsumerError)) this.report('consume', error);
      }
      await sleepOrStop(this.context.host.timers, this.isOverLimit ? overLimitRetryMs : this.backoff.next(), signal);
    }
  }

  /** Until the log has expired, or something fails. */
  private async record(): Promise<void> {
    if (!this.isOpen) await this.recording.open();
    this.isOpen = true;
    const after = this.isOverLimit ? await this.checkpoint() : undefined;
    this.isOverLimit = false;
    await this.recording.maintain();
    this.recover('flush');
    this.log ??= await openRegistryLog(this.context.bus, this.context.subjects);
    if (after === undefined ? await this.resume(this.log) : await this.consume(this.log, after)) return;
    this.isVerified = false;
    if (!this.recording.last && (await this.consume(this.log, 0))) return;
    await this.consume(this.log, await this.checkpoint());
  }

  /** Continues the recording if the log has its last change too. `false`: it needs a checkpoint, or was of another past and is now empty. */
  private async resume(log: Log): Promise<boolean> {
    const { last } = this.recording;
    // Only the empty store was saved before a crash: the log may still have the rest.
    if (last?.revision === firstRevision) await this.recording.clear();
    const recorded = last && (await this.recording.eventAt(last.revision).catch(unlessDamaged));
    if (!recorded) return false;
    const { revision } = recorded;
    // A broker that lost entries gets them again, but a store that was restored from a backup does not.
    const isAhead = (await log.lastPosition()) < revision && (await this.storeRevision()) < revision;
    if (!isAhead) {
      const logged = await this.entryAt(log, revision);
      if (!logged) return this.stopping.signal.aborted;
      if (isSameChange(logged, recorded)) return this.consume(log, revision);
    }
    await this.startAfresh();
    return false;
  }

  private async entryAt(log: Log, revision: number): Promise<registryv1.Event | undefined> {
    try {
      for await (const { data } of log.follow({ after: revision - 1, signal: this.stopping.signal })) {
        return registryv1.Event.decode(data);
      }
    } catch (error) {
      if (!(error instanceof LogExpiredError)) throw error;
    }
    return undefined;
  }

  private storeRevision(): Promise<number> {
    return this.snapshots.revision(retryBackoff.maxMs, this.stopping.signal);
  }

  /** `false`: the log no longer has the next entry. */
  private async consume(log: Log, after: number): Promise<boolean> {
    if (after > 0) this.noteProgress();
    try {
      for await (const { data } of log.follow({ after, signal: this.stopping.signal })) {
        const event = registryv1.Event.decode(data);
        if (event.revision === firstRevision) continue;
        event.commitTimeMs ||= this.timeOfUndated(event);
        if (!this.recording.last)
          await this.recording.checkpoint({ revision: firstRevision, timeMs: event.commitTimeMs }, []);
        if (this.recording.add(event)) await this.recording.maintain();
        this.flushTimer ??= this.context.host.timers.after(flushDelayMs, () => void this.flush());
        this.noteProgress();
      }
      return true;
    } catch (error) {
      if (error instanceof LogExpiredError) return false;
      throw error;
    }
  }

  /** etcd has no commit times, and neither has a revision that changed no key. */
  private timeOfUndated({ object }: registryv1.Event): Milliseconds {
    const previous = object.length === 0 ? this.recording.last?.timeMs : undefined;
    return previous ?? Math.trunc(this.context.host.clock.now());
  }

  /** Returns its revision. */
  private async checkpoint(): Promise<number> {
    const { clock, logger } = this.context.host;
    await this.snapshots.read(this.stopping.signal, async ({ revision, objects }) => {
      if (revision < (this.recording.last?.revision ?? 0)) await this.startAfresh();
      const after = this.recording.last?.revision ?? revision;
      if (revision === this.snapshotRevision && revision === this.recording.last?.revision) return;
      await this.recording.checkpoint({ revision, timeMs: clock.now() }, objects);
      this.snapshotRevision = revision;
      if (after < revision) logger.warn('the registry log has expired, the recording has a gap', { after, revision });
    });
    return this.recording.last?.revision ?? 0;
  }

  private async startAfresh(): Promise<void> {
    const { last } = this.recording;
    this.context.host.logger.warn('the store has another past than the recording, which starts afresh', { ...last });
    this.isVerified = false;
    await this.recording.clearOperations();
    await this.recording.requestFile.clear();
    await this.recording.clear();
  }

  private async flush(): Promise<void> {
    this.flushTimer?.cancel();
    this.flushTimer = undefined;
    try {
      await this.recording.flush();
      this.backoff.reset();
      this.recover('flush');
    } catch (error) {
      this.report('flush', error);
      if (this.stopping.signal.aborted) return;
      this.flushTimer ??= this.context.host.timers.after(flushDelayMs, () => void this.flush());
    }
  }

  private noteProgress(): void {
    this.recover('consume');
    this.isVerified = true;
    for (const { revision, end } of this.waiting) if (this.has(revision)) end();
  }

  private report(step: 'consume' | 'flush', error: unknown): void {
    const problem = problemOf(error);
    if (!this.problems.values().some(({ message }) => message === problem.message))
      this.context.host.logger.warn('cannot record history', { problem: problem.message, error });
    this.problems.set(step, problem);
  }

  private recover(step: 'consume' | 'flush'): void {
    if (this.problems.delete(step) && this.problems.size === 0)
      this.context.host.logger.info('recording history again');
  }
}

function problemOf(error: unknown): Problem {
  if (error instanceof DiskFullError) {
    const message = 'the disk is full: history is not recorded until there is space';
    return { message, reason: statusv1.CheckReason.CHECK_REASON_DISK_FULL };
  }
  if (error instanceof CheckpointTooLargeError) {
    const cause = `the cluster's objects need more than half of its ${Math.round(error.bytesMax / 2 ** 19)} MiB`;
    return { message: `history is not recorded: ${cause}; raise --history-size, or delete objects` };
  }
  const state = isUnanswered(error) ? 'waiting for the API server or NATS' : 'history is not recorded';
  return { message: `${state}: ${errorMessage(error)}` };
}

function unlessDamaged(error: unknown): undefined {
  if (error instanceof HistoryError) return undefined;
  throw error;
}

function isSameChange(logged: registryv1.Event, recorded: registryv1.Event): boolean {
  return (
    logged.type === recorded.type &&
    (logged.commitTimeMs === 0 || logged.commitTimeMs === recorded.commitTimeMs) &&
    Buffer.compare(logged.object, recorded.object) === 0
  );
}
