import { describe, expect, it } from '@jest/globals';
import { gapsOf, gapTable } from './gaps.ts';
import type { History, Read, Version, Watch } from './history.ts';
import { type HistoryLoss, violationsOf } from './violations.ts';

const endpoint = 'apiserver-1';
const version = (revision: number): Version => ({ name: `map-${revision}`, revision, writeId: `write-${revision}` });
const listOf = (...revisions: number[]) => ({ revision: Math.max(0, ...revisions), items: revisions.map(version) });
const written = (...revisions: number[]) =>
  revisions.map((revision) => ({ endpoint, start: 0, end: revision * 1000, acknowledged: version(revision) }));
const watched = (revisions: number[], more: Partial<Watch> = {}): Watch => ({
  endpoint,
  list: listOf(),
  events: revisions.map((revision) => ({ ...version(revision), at: revision * 1000 })),
  ...more,
});
const read = (start: number, outcome: Read['outcome']) => ({ endpoint, start, end: start + 10, outcome });
const healthy = (source: string, start: number) => ({ source, start, end: start + 10, isHealthy: true });

const good: History = { writes: written(1, 2, 3), watches: [watched([1, 2, 3])], reads: [], probes: [] };

function brokenRules(changes: Partial<History>, final = listOf(1, 2, 3), losses: HistoryLoss[] = []): string[] {
  return violationsOf({ ...good, ...changes }, final, losses).map(({ rule }) => rule);
}

describe('the checker of writes and watches', () => {
  it('accepts a failed write, whether it was carried out or not', () => {
    const writes = [...written(1, 3), { endpoint, start: 0, end: 1, acknowledged: undefined }];
    expect(brokenRules({ writes })).toEqual([]);
    expect(brokenRules({ writes, watches: [watched([1, 3])] }, listOf(1, 3))).toEqual([]);
  });

  it('finds an acknowledged write that is gone, or rolled back', () => {
    expect(brokenRules({}, listOf(1, 2))).toEqual(['lost write']);
    const update = { endpoint, start: 0, end: 1, acknowledged: { ...version(4), name: 'map-1' } };
    expect(brokenRules({ writes: [...good.writes, update], watches: [] })).toEqual(['lost write']);
  });

  it.each([
    [[1, 3], 'missed event'],
    [[1, 2], 'missed event'],
    [[1, 2, 2, 3], 'duplicated event'],
    [[1, 3, 2], 'reordered event'],
  ])('finds in the events %j: %s', (revisions, rule) => {
    expect(brokenRules({ watches: [watched(revisions)] })).toEqual([rule]);
  });

  it('finds a missed event of a write that was never acknowledged', () => {
    expect(brokenRules({ writes: written(1, 3), watches: [watched([1, 3])] })).toEqual(['missed event']);
  });

  it('finds two writes with one revision', () => {
    const other = { endpoint, start: 0, end: 1, acknowledged: { ...version(2), writeId: 'other' } };
    expect(brokenRules({ writes: [...good.writes, other] })).toEqual(['forked history']);
  });

  it('finds a 404 for an acknowledged object', () => {
    expect(brokenRules({ reads: [read(0, 'stale')] })).toEqual(['stale read']);
  });

  describe('with a 410', () => {
    const rebuilt = [{ start: 1000, end: 2000, endpoints: [endpoint] }];
    const expired = watched([1], { expiredAt: 1500 });
    const watches = [expired, watched([3], { list: listOf(1, 2) })];

    it('accepts it only when and where the past was lost', () => {
      expect(brokenRules({ watches }, undefined, rebuilt)).toEqual([]);
      const earlier = { start: 0, end: 1000, endpoints: [endpoint] };
      const elsewhere = { start: 1000, end: 2000, endpoints: ['apiserver-2'] };
      expect(brokenRules({ watches }, undefined, [earlier, elsewhere])).toEqual(['needless 410']);
    });

    it('finds a relist that lacks a write', () => {
      const lacking = [expired, watched([3], { list: listOf(2) })];
      expect(brokenRules({ watches: lacking }, undefined, rebuilt)).toEqual(['lost write']);
    });

    it('finds an event that was missed before it', () => {
      const skipping = [watched([2], { expiredAt: 1500 }), watched([3], { list: listOf(1, 2) })];
      expect(brokenRules({ watches: skipping }, undefined, rebuilt)).toEqual(['missed event']);
    });
  });
});

describe('the checker of health', () => {
  const reads = [read(0, 'ok'), ...[1000, 4000, 7000].map((start) => read(start, 'failed')), read(10_000, 'ok')];

  it.each([endpoint, 'status'])('finds %s healthy after more than 5 s of failed reads', (source) => {
    expect(brokenRules({ reads, probes: [healthy(source, 6100)] })).toEqual(['falsely healthy']);
  });

  it.each([
    ['within 5 s', healthy(endpoint, 5900)],
    ['of another API server', healthy('apiserver-2', 7000)],
    ['just before reads succeed again', healthy(endpoint, 9500)],
    ['that fails', { ...healthy(endpoint, 7000), isHealthy: false }],
  ])('accepts a probe %s', (_, probe) => {
    expect(brokenRules({ reads, probes: [probe] })).toEqual([]);
  });
});

describe('gaps', () => {
  it('are the longest silences within the span, at its end too', () => {
    const history = { ...good, writes: written(1, 2, 6, 8), watches: [watched([1, 2, 3, 20])] };
    expect(gapsOf(history, [endpoint], { start: 1500, end: 9000 })).toEqual({ writeMs: 4000, watchMs: 6000 });
  });

  it('are printed as median and maximum for each fault', () => {
    const measured = [1000, 9000, 2000].map((writeMs) => ({ name: 'kill', writeMs, watchMs: 2 * writeMs }));
    expect(gapTable(measured).split('\n').at(-1)).toBe('| kill | 3 | 2.0 | 9.0 | 4.0 | 18.0 |');
  });
});
