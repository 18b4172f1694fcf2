import {
  BoundedMap,
  type Clock,
  formatMicroTime,
  type Host,
  type Ids,
  idStream,
  type Milliseconds,
  type RecordedSpan,
  type SpanDescription,
  type SpanOrigin,
  type SpanRecorder,
  type TracedWrite,
} from '@orrery/runtime';
import { type FinishedSpan, OpenSpan, type SpanPlace, type SpanSupply } from './open-span.ts';
import { parseTraceParent, type SpanContext } from './trace-parent.ts';
import { fullSamplingRate } from './tracing-config.ts';

/** Timers and a component's own status updates pass a cause on for ever. A trace takes in their work only for this long after its request. */
export const traceAgeMax: Milliseconds = 15 * 60_000;
/** Traced writes that are remembered; work that an older one triggers is not traced. */
const writesMax = 65_536;
/** A wall clock that reads so much less than expected has been set back. */
const clockStep: Milliseconds = 2;
/** Clocks that differ by less show the same time. */
const clockTolerance: Milliseconds = 1_000;

interface KnownWrite extends SpanContext {
  readonly revision: number;
  readonly traceStartMs: Milliseconds;
}

/** Places each piece of work in the trace of the request or the writes that caused it. */
export class CausalSpans implements SpanRecorder {
  private readonly writes = new BoundedMap<number, KnownWrite>(writesMax);
  private readonly ids: Ids;
  private readonly supply: SpanSupply;
  /** Wall clock minus monotonic clock. */
  private clockOffset = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly host: Pick<Host, 'clock' | 'ids'>,
    private readonly samplingRatePerMillion: number,
    finished: (span: FinishedSpan) => void,
    /** For the spans' own times. The age of a trace is in cluster time. */
    private readonly realClock: Clock = host.clock,
  ) {
    this.ids = idStream(host.ids, 'spans');
    this.supply = { now: () => this.now(), newSpanId: () => this.newTraceId().slice(16), finished };
  }

  /** The wall clock is rounded down to milliseconds, so the largest offset seen is the truest. */
  now(): Milliseconds {
    const wall = this.realClock.now();
    const monotonic = this.realClock.monotonic();
    const offset = wall - monotonic;
    if (offset > this.clockOffset || offset < this.clockOffset - clockStep) this.clockOffset = offset;
    return monotonic + this.clockOffset;
  }

  noteWrite(revision: number, { traceParent, traceStartMs }: TracedWrite): void {
    const context = parseTraceParent(traceParent);
    if (context)
      this.writes.set(revision, { traceId: context.traceId, spanId: context.spanId, revision, traceStartMs });
  }

  start(origin: SpanOrigin, describe: () => SpanDescription): RecordedSpan | undefined {
    const place = this.placeOf(origin);
    return place && new OpenSpan(this.supply, place, this.withClusterTime(describe()));
  }

  private withClusterTime(description: SpanDescription): SpanDescription {
    const now = this.host.clock.now();
    if (Math.abs(now - this.realClock.now()) < clockTolerance) return description;
    return { ...description, attributes: { ...description.attributes, 'orrery.cluster_time': formatMicroTime(now) } };
  }

  private placeOf({ traceParent, triggers, mayBeRoot, rootTraceId }: SpanOrigin): SpanPlace | undefined {
    const caller = traceParent === undefined ? undefined : parseTraceParent(traceParent);
    if (caller?.isSampled === false) return undefined;
    const writes = triggers === undefined || this.writes.size === 0 ? undefined : this.writesAmong(triggers);
    if (caller !== undefined) {
      const { traceId, spanId: parentSpanId } = caller;
      const traceStartMs = writes?.find((write) => write.traceId === traceId)?.traceStartMs ?? this.host.clock.now();
      return { traceId, traceStartMs, parentSpanId, links: [] };
    }
    return (writes && this.below(writes)) ?? (mayBeRoot ? this.root(rootTraceId) : undefined);
  }

  /** Those of the newest request first, which a run is most likely to serve; of them, the newest first. */
  private writesAmong(triggers: readonly number[]): KnownWrite[] {
    return triggers
      .flatMap((revision) => this.writes.get(revision) ?? [])
      .sort((one, other) => other.traceStartMs - one.traceStartMs || other.revision - one.revision);
  }

  private below(writes: readonly KnownWrite[]): SpanPlace | undefined {
    const oldest = this.host.clock.now() - traceAgeMax;
    const [parent, ...links] = writes.filter(({ traceStartMs }) => traceStartMs >= oldest);
    return parent && { traceId: parent.traceId, traceStartMs: parent.traceStartMs, parentSpanId: parent.spanId, links };
  }

  /** The trace ID decides, so that all API servers agree about the requests of one kubectl command. */
  private root(givenId: string | undefined): SpanPlace | undefined {
    if (this.samplingRatePerMillion === 0) return undefined;
    const traceId = givenId ?? this.newTraceId();
    if (Number.parseInt(traceId.slice(-12), 16) % fullSamplingRate >= this.samplingRatePerMillion) return undefined;
    return { traceId, traceStartMs: this.host.clock.now(), parentSpanId: '', links: [] };
  }

  /** A UUID's version and variant bits keep each half from being zero, which would be invalid. */
  private newTraceId(): string {
    return this.ids.uuid().replaceAll('-', '');
  }
}
