import { expect, it } from '@jest/globals';
import type { Node, Pod, Service } from '@orrery/api/objects';
import { serviceEndpoint } from './service-endpoint.ts';

const node = { metadata: { name: 'n', labels: { 'topology.kubernetes.io/zone': 'z' } } } as unknown as Node;
const zones = { forZones: [{ name: 'z' }] };

it.each<[string | undefined, boolean, object | undefined]>([
  [undefined, true, undefined],
  ['PreferClose', true, zones],
  ['PreferSameZone', true, zones],
  ['PreferSameNode', true, { ...zones, forNodes: [{ name: 'n' }] }],
  ['PreferSameNode', false, undefined],
])('with the distribution %s a pod that is ready: %s has the hints %j', (trafficDistribution, isReady, hints) => {
  const service = { metadata: { name: 's' }, spec: { trafficDistribution } } as Service;
  const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False' }];
  const pod = {
    metadata: { name: 'p', uid: 'p' },
    spec: { nodeName: 'n', containers: [] },
    status: { podIP: '10.0.0.1', conditions },
  } as unknown as Pod;
  expect(serviceEndpoint(service, pod, node)?.endpoint.hints).toEqual(hints);
});

it("writes a pod's IPv6 address in the canonical form that slices require", () => {
  const service = { metadata: { name: 's' }, spec: { ipFamilies: ['IPv6'] } } as Service;
  const pod = { metadata: { name: 'p' }, spec: { containers: [] }, status: { podIP: 'FD00:0:0::1' } } as unknown as Pod;
  expect(serviceEndpoint(service, pod, node)?.endpoint.addresses).toEqual(['fd00::1']);
});
