import { beforeEach, describe, expect, it } from '@jest/globals';
import { MemoryDisk, MemoryLogger } from '@orrery/runtime';
import type { EventReplica } from '../../server/jet-stream-report.ts';
import { EventStreamDiagnoser } from './event-stream-diagnoser.ts';
import { KnownStreams } from './known-streams.ts';
import { planStart } from './plan-start.ts';

describe('the data of a server that starts', () => {
  const healthy = { hasClusterState: true, isWorking: true, hasHealthyCopy: true };
  const behind = { ...healthy, hasHealthyCopy: false };
  const down = { ...behind, isWorking: false };
  const wiped = { ...down, hasClusterState: false };
  const sound = { isSuspect: false, hasClusterState: true };
  const suspect = { ...sound, isSuspect: true };
  const forgetful = { ...sound, hasClusterState: false };

  it.each([
    ['is kept after a crash', sound, [healthy, healthy], 0, 'keep'],
    ['is discarded after a write error beside two healthy copies', suspect, [healthy, healthy], 0, 'discard'],
    ['waits for a copy that is behind', suspect, [healthy, behind], 0, 'wait'],
    ['is kept when that copy stays behind', suspect, [healthy, behind], 15_000, 'keep'],
    ['is kept while another server is down', suspect, [healthy, down], 0, 'keep'],
    ["waits for the others when it lacks the cluster's state", forgetful, [down, down], 0, 'wait'],
    ['is rebuilt when they do not recover', forgetful, [down, down], 30_000, 'rebuild'],
    ['is rebuilt at once when a majority lacks that state', forgetful, [behind, wiped], 0, 'rebuild'],
  ])('%s', (_, own, peers, waitedMs, expected) => {
    expect(planStart({ ...own, peers, waitedMs })).toBe(expected);
  });
});

describe('an event stream', () => {
  const stream = 'c_events_orders';
  const at = (lastSequence: number, second = lastSequence) => ({
    lastSequence,
    lastTime: `2026-01-01T00:00:${second}.123456789Z`,
  });
  let now: number;
  let diagnoser: EventStreamDiagnoser;

  /** The first copy leads. */
  function after(seconds: number, ...copies: (Partial<EventReplica> | 'missing' | 'cut off')[]) {
    now += seconds * 1_000;
    const observations = copies.map((copy, index) => {
      const base: EventReplica = { stream, ...at(20), leader: index === 0 ? 'self' : 'other', consumers: [] };
      const eventReplicas = copy === 'missing' ? [] : [copy === 'cut off' ? base : { ...base, ...copy }];
      const report = {
        isEnabled: true,
        hasMetaLeader: copy !== 'cut off',
        reservedBytes: 0,
        replicas: [],
        eventReplicas,
      };
      return {
        name: `nats-${index + 1}`,
        processId: index,
        report,
        storeFailure: undefined,
        hasRoom: true,
        isIsolated: copy === 'cut off',
      };
    });
    return diagnoser.diagnose(observations, [stream]);
  }

  beforeEach(() => {
    now = 0;
    diagnoser = new EventStreamDiagnoser(3, new KnownStreams(new MemoryDisk(), new MemoryLogger()), {
      monotonic: () => now,
    });
    after(0, {}, {}, {});
  });

  it.each([
    ['is missing', 'missing'],
    ['has no leader', { leader: 'none' }],
    ['lacks the events after 15', at(15)],
    ['has no leader for its consumer billing', { consumers: [{ name: 'billing', leader: 'none' }] }],
  ] as const)('that %s is no healthy copy, is unhealthy after 10 s, and is rebuilt after 30 s', (problem, copy) => {
    const message = `the event stream orders ${problem}`;
    expect(after(1, {}, {}, copy)).toMatchObject({ healthyCopies: ['nats-1', 'nats-2'], problems: new Map() });
    expect(after(10, {}, {}, copy)).toMatchObject({ problems: new Map([['nats-3', message]]), stuck: undefined });
    expect(after(20, {}, {}, copy).stuck).toBe(message);
  });

  it('is left alone while a copy catches up, during a partition, and when the clock is set back', () => {
    for (const sequence of [11, 12, 13]) expect(after(60, {}, {}, at(sequence)).stuck).toBeUndefined();
    for (const seconds of [1, 600]) expect(after(seconds, 'cut off', {}, {}).stuck).toBeUndefined();
    expect(after(1, at(21, 10), at(21, 10), at(21, 10)).stuck).toBeUndefined();
  });

  it.each([
    ['two events have one sequence', [at(21), at(21), at(21, 22)]],
    ['one event has two sequences', [at(30), at(30), at(29, 30)]],
    ['its sequences have begun again', [at(1, 40), at(1, 40), at(1, 40)]],
  ])('is rebuilt at once when %s', (_, copies) => {
    expect(after(1, ...copies)).toMatchObject({ stuck: 'the event stream orders has diverged', healthyCopies: [] });
  });
});
