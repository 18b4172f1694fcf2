import { describe, expect, it } from '@jest/globals';
import { type SpanOrigin, virtualHost } from '@orrery/runtime';
import { CausalSpans, traceAgeMax } from './causal-spans.ts';
import type { FinishedSpan } from './open-span.ts';

function recorder(rate = 0) {
  const host = virtualHost({ seed: 1 });
  const finished: FinishedSpan[] = [];
  const spans = new CausalSpans(host, rate, (span) => finished.push(span));
  /** The trace's and the span's ID repeat one digit. */
  const note = (revision: number, trace: string, ageMs = 0) =>
    spans.noteWrite(revision, {
      traceParent: `00-${trace.repeat(32)}-${String(revision).repeat(16)}-01`,
      traceStartMs: host.clock.now() - ageMs,
    });
  const start = (origin: SpanOrigin, dropIfIdle = false) => spans.start(origin, () => ({ name: 'run', dropIfIdle }));
  return { host, finished, note, start };
}

describe('spans from causes', () => {
  it('put a run below the newest write of the newest request, and link its other triggers', () => {
    const { note, start, finished } = recorder();
    note(1, 'b');
    note(2, 'b');
    note(3, 'a', 1_000);
    start({ triggers: [1, 2, 3, 4] })?.end();
    expect(finished).toMatchObject([
      {
        traceId: 'b'.repeat(32),
        parentSpanId: '2'.repeat(16),
        links: [{ spanId: '1'.repeat(16) }, { traceId: 'a'.repeat(32), spanId: '3'.repeat(16) }],
      },
    ]);
  });

  it('do not continue a trace for ever', async () => {
    const { host, note, start } = recorder();
    note(1, 'a', traceAgeMax);
    const request = start({ traceParent: start({ triggers: [1] })?.traceParent(), triggers: [1] });
    expect(request?.traceStartMs).toBe(host.clock.now() - traceAgeMax);
    await host.time.advance(1);
    expect(start({ triggers: [1] })).toBeUndefined();
  });

  it('drop an idle run, unless it fails or its request follows after its end', () => {
    const { note, start, finished } = recorder();
    note(1, 'a');
    const run = start({ triggers: [1] }, true);
    run?.end();
    expect(finished).toHaveLength(0);
    run?.traceParent();
    run?.traceParent();
    expect(finished).toHaveLength(1);
    start({ triggers: [1] }, true)?.end('Conflict');
    expect(finished.map(({ errorType }) => errorType)).toEqual([undefined, 'Conflict']);
  });

  it('begin traces at the sampling rate', () => {
    const { start } = recorder(100_000);
    const sampled = Array.from({ length: 10_000 }, () => start({ mayBeRoot: true })).filter(Boolean).length;
    expect(sampled).toBeGreaterThan(900);
    expect(sampled).toBeLessThan(1_100);
  });

  it('have the times of the host', async () => {
    const { host, start, finished } = recorder(1_000_000);
    const startedAt = host.clock.now();
    const span = start({ mayBeRoot: true });
    await host.time.advance(250);
    span?.end();
    expect(finished).toMatchObject([{ startedAt, endedAt: startedAt + 250 }]);
  });
});
