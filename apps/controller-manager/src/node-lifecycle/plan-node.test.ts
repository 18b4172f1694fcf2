import { describe, expect, it } from '@jest/globals';
import type { Node, Taint } from '@orrery/api/objects';
import { desiredTaints, silentConditions } from './plan-node.ts';

const now = Date.UTC(2026, 0, 1);
const timeAdded = '2026-01-01T00:00:00Z';

function node(conditions: Record<string, string>, spec: object = {}): Node {
  const listed = Object.entries(conditions).map(([type, status]) => ({ type, status, lastHeartbeatTime: 'then' }));
  const metadata = { name: 'n', creationTimestamp: 'first' };
  return { metadata, spec, status: { conditions: listed } } as unknown as Node;
}

const told = (taints: readonly Taint[]) =>
  taints.map(({ key, effect }) => `${key.replace('node.kubernetes.io/', '')}:${effect}`);

describe('the taints of a node', () => {
  it.each<[Record<string, string>, object, string[]]>([
    [{ Ready: 'True' }, {}, []],
    [{ Ready: 'False' }, {}, ['not-ready:NoSchedule', 'not-ready:NoExecute']],
    [{ Ready: 'Unknown' }, {}, ['unreachable:NoSchedule', 'unreachable:NoExecute']],
    [{ Ready: 'True', MemoryPressure: 'True', DiskPressure: 'Unknown' }, {}, ['memory-pressure:NoSchedule']],
    [{ Ready: 'True' }, { unschedulable: true }, ['unschedulable:NoSchedule']],
  ])('with %j and %j are %j', (conditions, spec, expected) => {
    expect(told(desiredTaints(node(conditions, spec), now, true))).toEqual(expected);
  });

  it('stay as they are where they are right, and those of others always', () => {
    const mine = { key: 'node.kubernetes.io/not-ready', effect: 'NoExecute', timeAdded: 'before' };
    const others = { key: 'example.com/gpu', effect: 'NoSchedule' };
    const old = { key: 'node.kubernetes.io/disk-pressure', effect: 'NoSchedule' };
    expect(desiredTaints(node({ Ready: 'False' }, { taints: [mine, others, old] }), now)).toEqual([
      mine,
      others,
      { key: mine.key, effect: 'NoSchedule', timeAdded },
    ]);
  });
});

describe('the conditions of a silent node', () => {
  it('are unknown, those that never came included, and others stay', () => {
    const conditions = silentConditions(node({ Ready: 'True', NetworkUnavailable: 'False' }), now);
    expect(conditions.map(({ type, status, reason }) => [type, status, reason])).toEqual([
      ['Ready', 'Unknown', 'NodeStatusUnknown'],
      ['NetworkUnavailable', 'False', undefined],
      ['MemoryPressure', 'Unknown', 'NodeStatusNeverUpdated'],
      ['DiskPressure', 'Unknown', 'NodeStatusNeverUpdated'],
      ['PIDPressure', 'Unknown', 'NodeStatusNeverUpdated'],
    ]);
  });

  it('do not change when the node stays silent', () => {
    const first = { ...node({}), status: { conditions: silentConditions(node({ Ready: 'True' }), now) } } as Node;
    expect(silentConditions(first, now + 60_000)).toEqual(first.status.conditions);
  });
});
