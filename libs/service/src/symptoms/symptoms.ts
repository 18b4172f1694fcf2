import type { ApiObserver } from '@orrery/client';
import { apiv1, type statusv1 } from '@orrery/proto';
import { type Clock, eagerIterator, errorMessage, isPending, type Milliseconds, pull } from '@orrery/runtime';
import { Streak } from './streak.ts';

/** Upstream's SLO for a request is one second. */
const slowAfter: Milliseconds = 900;
const detailLengthMax = 300;
/** An API server that has failed its requests is tried again after this. */
const retriedAfter: Milliseconds = 3_000;

const often = { badMin: 3 };
const always = { badMin: 3, unbrokenFor: 2_000 };
const rules = {
  'requests-unanswered': often,
  'requests-fail': often,
  'requests-conflict': always,
  'requests-slow': always,
  'responses-fail': often,
  'responses-conflict': always,
  'responses-slow': always,
  'disk-fails': { badMin: 1 },
  'disk-slow': often,
  'watches-fail': often,
  'watches-late': always,
};
type Kind = keyof typeof rules;

/** What goes wrong in an instance's own work, as it sees the outcomes. It cannot tell an injected fault from a real one. */
export class Symptoms {
  private readonly streaks = Object.fromEntries(
    Object.entries(rules).map(([kind, rule]) => [kind, new Streak(rule)]),
  ) as Record<Kind, Streak>;

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  read(): statusv1.Symptom[] {
    const now = this.clock.monotonic();
    return Object.entries(this.streaks).flatMap(([kind, streak]) => {
      const shown = streak.read(now);
      return shown ? [{ kind, ...shown }] : [];
    });
  }

  /** Of an API server. */
  get respondsBadly(): boolean {
    return this.read().some(({ kind, ageMs }) => kind.startsWith('responses-') && ageMs < retriedAfter);
  }

  /** For the instance's API clients. */
  readonly observer: ApiObserver = (method) => {
    const startedAt = this.clock.monotonic();
    return (status) => this.noteResponse('requests', method, status, startedAt);
  };

  /** Passes on an API server's response to an encoded `orrery.api.v1.Request`. */
  responding(request: Uint8Array, chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    const source = chunks[Symbol.asyncIterator]();
    let startedAt: Milliseconds | undefined = this.clock.monotonic();
    const noted = (result: IteratorResult<Uint8Array>) => {
      if (startedAt !== undefined && !result.done) {
        const { status, body } = apiv1.ResponseChunk.decode(result.value);
        this.noteResponse('responses', apiv1.Request.decode(request).method, status, startedAt, body);
      }
      startedAt = undefined;
      return result;
    };
    const next = () => {
      const result = pull(source);
      if (startedAt === undefined) return result;
      return isPending(result) ? result.then(noted) : noted(result);
    };
    return eagerIterator(next, () => source.return?.());
  }

  /** Returns the promise itself. */
  writing(work: Promise<void>): Promise<void> {
    const startedAt = this.clock.monotonic();
    work.then(
      () => {
        this.note('disk-fails', undefined);
        this.noteDuration('disk-slow', this.clock.monotonic() - startedAt);
      },
      (error: unknown) => this.note('disk-fails', errorMessage(error)),
    );
    return work;
  }

  /** `lateBy`: since the entry's commit, where that was sampled. */
  consumed(lateBy: Milliseconds | undefined): void {
    this.note('watches-fail', undefined);
    if (lateBy !== undefined) this.noteDuration('watches-late', lateBy);
  }

  consumerFailed(error: unknown): void {
    this.note('watches-fail', errorMessage(error));
  }

  private noteResponse(
    side: 'requests' | 'responses',
    method: string,
    status: number | undefined,
    startedAt: Milliseconds,
    body?: Uint8Array,
  ): void {
    // 503 and 504 come from what is behind an API server: storage, or an aggregated API.
    const isUnanswered = status === undefined || status === 503 || status === 504;
    if (side === 'requests') this.note('requests-unanswered', isUnanswered ? `${status ?? ''}` : undefined);
    if (isUnanswered) return;
    const isFailure = status === 429 || status >= 500;
    this.note(`${side}-fail`, isFailure ? failureText(status, body) : undefined);
    if (isFailure) return;
    if (method === 'PUT' || method === 'PATCH') this.note(`${side}-conflict`, status === 409 ? '409' : undefined);
    this.noteDuration(`${side}-slow`, this.clock.monotonic() - startedAt);
  }

  private noteDuration(kind: Kind, duration: Milliseconds): void {
    this.note(kind, duration > slowAfter ? `${(duration / 1_000).toFixed(1)} s` : undefined);
  }

  private note(kind: Kind, trouble: string | undefined): void {
    if (trouble === undefined) this.streaks[kind].good();
    else this.streaks[kind].bad(trouble.slice(0, detailLengthMax), this.clock.monotonic());
  }
}

function failureText(status: number, body: Uint8Array | undefined): string {
  try {
    return `${status}, ${JSON.parse(Buffer.from(body ?? []).toString()).message ?? 'without a message'}`;
  } catch {
    return `${status}`;
  }
}
