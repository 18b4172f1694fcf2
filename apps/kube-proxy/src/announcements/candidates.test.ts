import { expect, it } from '@jest/globals';
import type { EndpointSlice, Node, Service } from '@orrery/api/objects';
import { announcedAddresses, candidates } from './candidates.ts';

const node = (address: string, status = 'True', labels = {}) =>
  ({
    metadata: { name: address, labels },
    status: { addresses: [{ type: 'InternalIP', address }], conditions: [{ type: 'Ready', status }] },
  }) as Node;
const [dead, worker, server] = ['192.0.2.1', '192.0.2.2', '192.0.2.3'];
const excluded = node('192.0.2.4', 'True', { 'node.kubernetes.io/exclude-from-external-load-balancers': '' });
const nodes = [node(dead, 'Unknown'), node(worker), node(server), excluded];
const ip = '192.0.2.225';
const serviceWith = (spec: object) =>
  ({
    spec: { type: 'LoadBalancer', ...spec },
    status: { loadBalancer: { ingress: [{ ip }, { ip: worker }, { hostname: 'a.test' }] } },
  }) as Service;

it.each([
  ['Cluster', [server, worker, dead]],
  ['Local', [worker]],
])('with the policy %s, the candidates are %j', (externalTrafficPolicy, expected) => {
  const slices = [
    { endpoints: [{ nodeName: worker }, { nodeName: server, conditions: { ready: false } }] } as EndpointSlice,
  ];
  const service = serviceWith({ externalTrafficPolicy });
  expect(candidates({ ip, service, slices }, nodes, new Set([dead, server]))).toEqual(expected);
});

it('only addresses of the pool are announced, and none of another class', () => {
  expect(announcedAddresses(serviceWith({}), '192.0.2.224/28')).toEqual([ip]);
  expect(announcedAddresses(serviceWith({ loadBalancerClass: 'other' }), '192.0.2.224/28')).toEqual([]);
});
