import { errorMessage, type Host, type Milliseconds, sleepOrStop, WorkLoop } from '@orrery/runtime';
import type { MetricsRegistry } from '@orrery/service';
import { readCheckpoint, writeCheckpoint } from './buffer/checkpoint.ts';
import { RecordBuffer } from './buffer/record-buffer.ts';
import type { Destination } from './destinations/destination.ts';
import type { LogShipping } from './log-collector-config.ts';
import type { LogRecord } from './records/log-record.ts';
import type { RecordTimes } from './records/record-times.ts';
import { collectorMetrics } from './shipping/collector-metrics.ts';
import { Shipper } from './shipping/shipper.ts';
import type { TailState } from './tailing/tail.ts';
import { Tails, type TailsOptions } from './tailing/tails.ts';

export interface PipelineOptions
  extends Pick<TailsOptions, 'nodeName' | 'files' | 'pods'>,
    Pick<LogShipping, 'bufferBytesMax' | 'multiline'> {
  readonly destinations: readonly Destination[];
  /** Left out: the cluster's clock is the real one. */
  readonly times?: RecordTimes;
  readonly host: Host;
  readonly metrics: MetricsRegistry;
}

const discoveryInterval: Milliseconds = 1_000;
/** Hundreds of simulated nodes share one process, and their logs do not outlive it. */
const paces = { onDisk: { readMs: 250, checkpointMs: 1_000 }, inMemory: { readMs: 1_000, checkpointMs: 10_000 } };
/** How long a stop, or a reader without a disk, waits for destinations that work. */
const drainTimeout: Milliseconds = 2_000;
/** How long a burst waits for them before it is buffered on disk, which costs encoding and decoding each record. */
const catchUpTimeout: Milliseconds = 50;

/**
 * Files → records → buffer → destinations. A checkpoint stores the read offsets together with every record before them that is not acknowledged, so a
 * crash can repeat records but not lose them.
 */
export class Pipeline {
  private readonly buffer: RecordBuffer;
  private readonly tails: Tails;
  private readonly shippers: Shipper[];
  private readonly discovery: WorkLoop;
  private readonly reading: WorkLoop;
  private readonly metrics: ReturnType<typeof collectorMetrics>;
  private readonly pace: typeof paces.onDisk;
  private state: 'new' | 'running' | 'stopped' = 'new';
  private checkpointedAt: Milliseconds = 0;
  /** Offsets or cursors have moved since the last checkpoint. */
  private isDirty = false;
  private diskProblem: string | undefined;

  constructor(private readonly options: PipelineOptions) {
    const { host, destinations, files, bufferBytesMax = 256 * 2 ** 20, multiline = true } = options;
    const { timers, logger } = host;
    this.pace = files.pods.isInMemory ? paces.inMemory : paces.onDisk;
    this.buffer = new RecordBuffer(host.disk, bufferBytesMax, logger);
    this.metrics = collectorMetrics(options.metrics, {
      files: () => this.tails.size,
      bufferBytes: () => this.buffer.bytes,
      backlogs: () => this.shippers.map(({ name, cursor }) => [name, this.buffer.end - cursor]),
    });
    this.tails = new Tails({ ...options, multiline, onGap: () => this.metrics.gaps.add() });
    this.shippers = destinations.map(
      (destination) =>
        new Shipper(destination, this.buffer, this.metrics.of(destination.name), host, () => this.release()),
    );
    const retryDelay = 1_000;
    this.discovery = new WorkLoop(
      () => this.findLogs(),
      { name: 'log discovery', interval: discoveryInterval, retryDelay },
      timers,
      logger,
    );
    this.reading = new WorkLoop(
      () => this.readLogs(),
      { name: 'log reading', interval: this.pace.readMs, retryDelay },
      timers,
      logger,
    );
  }

  /** Why its disk takes no records. */
  get problem(): string | undefined {
    return this.options.destinations.find(({ problem }) => problem)?.problem ?? this.diskProblem;
  }

  async start(): Promise<void> {
    const { disk, logger } = this.options.host;
    const { end, cursors, tails } = await readCheckpoint<TailState>(disk, logger);
    await this.buffer.load(end);
    if (this.state === 'stopped') return;
    this.state = 'running';
    this.tails.restore(tails);
    for (const shipper of this.shippers) shipper.start(cursors[shipper.name] ?? this.buffer.start);
    this.discovery.start();
    this.reading.start();
  }

  /** Looks for new logs now: a pod that runs for a moment must be found before its files are removed. */
  discover(): void {
    this.discovery.wake();
  }

  async stop(): Promise<void> {
    const wasRunning = this.state === 'running';
    this.state = 'stopped';
    if (!wasRunning) return;
    await this.discovery.stop();
    await this.reading.stop();
    try {
      await this.tails.read((records) => this.accept(records));
      const rest = this.tails.flush();
      if (rest.length > 0) await this.accept(rest);
      await this.drain();
    } finally {
      await Promise.all(this.shippers.map((shipper) => shipper.stop()));
      await this.tails.close();
      if (this.isDirty) await this.checkpoint().catch((error: unknown) => this.goOnWithoutDisk(error));
    }
  }

  private async findLogs(): Promise<boolean> {
    if (await this.tails.discover()) this.reading.wake();
    return true;
  }

  private async readLogs(): Promise<boolean> {
    for (const destination of this.options.destinations) destination.checkClock?.();
    await this.checkpointIfDue();
    if (await this.tails.read((records) => this.accept(records))) this.reading.wake();
    return true;
  }

  private async accept(records: readonly LogRecord[]): Promise<void> {
    this.isDirty = true;
    this.buffer.append(this.options.times?.stamp(records) ?? records);
    this.metrics.read.add(records.length);
    for (const shipper of this.shippers) shipper.wake();
    if (this.shippers.length === 0) this.release();
    if (this.buffer.mustSave) await this.drain(catchUpTimeout);
    await this.checkpointIfDue();
  }

  private release(): void {
    this.isDirty = true;
    this.buffer.release(Math.min(...this.shippers.map(({ cursor }) => cursor)));
  }

  private async checkpointIfDue(): Promise<void> {
    const sinceMs = Math.abs(this.options.host.clock.now() - this.checkpointedAt);
    if (!this.buffer.mustSave && !(this.isDirty && sinceMs >= this.pace.checkpointMs)) return;
    try {
      await this.checkpoint();
      this.diskProblem = undefined;
    } catch (error) {
      await this.goOnWithoutDisk(error);
    }
  }

  /** Logs matter most on a node in trouble. Destinations that work get a moment to take what is in memory; then the oldest of it is dropped. */
  private async goOnWithoutDisk(error: unknown): Promise<void> {
    const { logger, clock } = this.options.host;
    if (this.diskProblem === undefined) logger.warn('log checkpoint not written', { error });
    this.diskProblem = `cannot write the log buffer: ${errorMessage(error)}`;
    this.isDirty = true;
    this.checkpointedAt = clock.now();
    if (this.buffer.mustSave) await this.drain();
    this.buffer.freeMemory();
  }

  /** Never while a tail reads: its offset must match the buffer's end. */
  private async checkpoint(): Promise<void> {
    const { disk, clock } = this.options.host;
    await this.buffer.save();
    const cursors = Object.fromEntries(this.shippers.map(({ name, cursor }) => [name, cursor]));
    const checkpoint = { end: this.buffer.end, cursors, tails: this.tails.states() };
    this.isDirty = false;
    this.checkpointedAt = clock.now();
    await this.buffer.commit(() => writeCheckpoint(disk, checkpoint));
    await this.tails.committed(checkpoint.tails);
  }

  private async drain(timeout = drainTimeout): Promise<void> {
    const done = new AbortController();
    const drained = Promise.all(this.shippers.map((shipper) => shipper.drained())).then(() => done.abort());
    await Promise.race([drained, sleepOrStop(this.options.host.timers, timeout, done.signal)]);
  }
}
