import { expect, it } from '@jest/globals';
import { planPeers } from './plan-peers.ts';

/** As nats-server logs them at its start. */
const ids = { 'nats-1': 'yrzKKRBu', 'nats-2': 'cnrtt3eg' };
const streams = [
  { name: 'orrery_events_orders', num_replicas: 3 },
  { name: 'orrery-registry', num_replicas: 2 },
];
const facts = { peers: ['nats-2'], formerPeers: [], followers: Object.values(ids), streams, declared: [] };

it('removes a former server before any stream changes', () => {
  expect(planPeers({ ...facts, formerPeers: ['nats-1'] })).toEqual([{ kind: 'remove', peer: ids['nats-1'] }]);
});

it('changes nothing while JetStream has a server that this host has not heard of', () => {
  expect(planPeers(facts)).toEqual([]);
});

it('gives two servers two replicas of each stream, also of one that is only declared', () => {
  const declared = ['orders', 'refunds'].map((name) => ({ cluster: 'orrery', name }));
  expect(planPeers({ ...facts, followers: [ids['nats-2']], declared })).toMatchObject([
    { kind: 'update', config: { name: 'orrery_events_orders', num_replicas: 2 } },
    { kind: 'create', config: { name: 'orrery_events_refunds', num_replicas: 2 } },
  ]);
});
