import { describe, expect, it } from '@jest/globals';
import { PROTOCOL_VERSION } from '@orrery/bus';
import { clusterIdOf, type Server, type ServerList } from '../../data-directory/server-list.ts';
import { afterReset, newestOf, reconciled, successorOf } from './cluster-identity.ts';
import { withApplicant, withState } from './membership-rules.ts';

const server = (number: number): Server => ({
  number,
  node: `s${number}`,
  address: `192.0.2.${number}`,
  state: 'member',
});
const applicant = { node: 'new', address: '192.0.2.9', joinId: 'j', protocolVersion: PROTOCOL_VERSION, nowMs: 0 };
const alone: ServerList = { generation: 1, lastNumber: 1, servers: [server(1)] };
const released: ServerList = { generation: 5, lastNumber: 3, routeId: 'route', servers: [1, 2, 3].map(server) };

describe.each([
  ['with an ID', { ...released, clusterId: 'id' }],
  ['of release 0.4.0', released],
])('a cluster %s', (_, list) => {
  const restored = reconciled(alone, list);
  const reset = afterReset(list, 1, 'new');

  it('ignores the newer lists of its restored copy, of that copy after a join, and of a reset', () => {
    const others = [restored, withApplicant(restored, applicant, 'other'), reset];
    expect(others.map(({ generation }) => generation > list.generation)).toEqual([true, true, true]);
    expect(newestOf(list, others)).toBe(list);
  });

  it('takes its own newest list', () => {
    const newer = { ...withState(list, 3, 'removed'), generation: 6 };
    expect(newestOf(list, [reset, newer, list])).toBe(newer);
  });

  it('keeps its servers when its storage has the list of another cluster', () => {
    expect(reconciled(list, reset)).toEqual({ ...list, generation: reset.generation + 1 });
  });

  it('keeps its ID when it shrinks to one server and grows again', () => {
    const regrown = withApplicant({ ...list, servers: [server(2)] }, applicant, 'next');
    expect([clusterIdOf(regrown), regrown.routeId]).toEqual([clusterIdOf(list), 'next']);
  });

  it('yields to a reset, also a repeated one, only without a majority', () => {
    const again = afterReset(reset, 1, 'newer');
    expect([[reset], [again], [reset, list], [restored]].map((others) => successorOf(list, others))).toEqual([
      reset,
      again,
      undefined,
      undefined,
    ]);
  });
});
