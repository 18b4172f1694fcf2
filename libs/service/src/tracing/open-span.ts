import type { Milliseconds, RecordedSpan, SpanAttributes, SpanDescription } from '@orrery/runtime';
import { type SpanContext, traceParentText } from './trace-parent.ts';

export interface SpanPlace {
  readonly traceId: string;
  readonly traceStartMs: Milliseconds;
  /** Empty for a root. */
  readonly parentSpanId: string;
  readonly links: readonly SpanContext[];
}

export interface FinishedSpan extends SpanContext, Pick<SpanPlace, 'parentSpanId' | 'links'> {
  readonly name: string;
  readonly kind: NonNullable<SpanDescription['kind']>;
  readonly startedAt: Milliseconds;
  readonly endedAt: Milliseconds;
  readonly attributes: SpanAttributes;
  readonly errorType: string | undefined;
}

export interface SpanSupply {
  now(): Milliseconds;
  newSpanId(): string;
  finished(span: FinishedSpan): void;
}

/** Hands itself over once it has ended and is known to be worth it, in either order. */
export class OpenSpan implements RecordedSpan {
  private readonly context: SpanContext;
  private readonly startedAt: Milliseconds;
  private attributes: SpanAttributes;
  private ending: Pick<FinishedSpan, 'endedAt' | 'errorType'> | undefined;
  private isKept: boolean;

  constructor(
    private readonly supply: SpanSupply,
    private readonly place: SpanPlace,
    private readonly description: SpanDescription,
    private readonly parent?: OpenSpan,
  ) {
    this.context = { traceId: place.traceId, spanId: supply.newSpanId() };
    this.startedAt = description.startedAt ?? supply.now();
    this.attributes = description.attributes ?? {};
    this.isKept = description.dropIfIdle !== true;
  }

  get traceStartMs(): Milliseconds {
    return this.place.traceStartMs;
  }

  traceParent(): string {
    this.keep();
    return traceParentText(this.context);
  }

  child(description: SpanDescription): RecordedSpan {
    const place = { ...this.place, parentSpanId: this.context.spanId, links: [] };
    return new OpenSpan(this.supply, place, description, this);
  }

  set(attributes: SpanAttributes): void {
    this.attributes = { ...this.attributes, ...attributes };
  }

  end(errorType?: string): void {
    if (this.ending !== undefined) return;
    this.ending = { endedAt: Math.max(this.supply.now(), this.startedAt), errorType };
    this.isKept ||= errorType !== undefined;
    if (this.isKept) this.handOver();
  }

  private keep(): void {
    if (this.isKept) return;
    this.isKept = true;
    this.handOver();
  }

  private handOver(): void {
    const { context, startedAt, ending, attributes } = this;
    if (ending === undefined) return;
    const { name, kind = 'internal' } = this.description;
    const { parentSpanId, links } = this.place;
    this.supply.finished({ ...context, ...ending, parentSpanId, links, name, kind, startedAt, attributes });
    this.parent?.keep();
  }
}
