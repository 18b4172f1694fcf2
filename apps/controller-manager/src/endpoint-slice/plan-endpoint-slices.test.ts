import { expect, it } from '@jest/globals';
import type { EndpointSlice, Service } from '@orrery/api/objects';
import { endpointsMax, planEndpointSlices } from './plan-endpoint-slices.ts';
import type { ServiceEndpoint } from './service-endpoint.ts';

const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web', namespace: 'n' }, spec: {} } as Service;
const noPods: ServiceEndpoint[] = [];

function endpoints(from: number, to: number, port = 80): ServiceEndpoint[] {
  return Array.from({ length: to - from }, (_, index) => ({
    endpoint: { addresses: [`ip-${from + index}`], targetRef: { uid: `${from + index}` } },
    ports: [{ name: '', port, protocol: 'TCP' }],
  }));
}

/** The slices as the API would have them after the plan. */
function after(existing: readonly EndpointSlice[], wanted: readonly ServiceEndpoint[]): EndpointSlice[] {
  const { create, update, remove } = planEndpointSlices(service, wanted, existing);
  const kept = existing.filter((slice) => !remove.includes(slice));
  const current = kept.map((slice) => update.find(({ metadata }) => metadata.name === slice.metadata.name) ?? slice);
  const made = create.map((draft, index) => ({
    ...draft,
    metadata: { ...draft.metadata, name: `new-${existing.length + index}` },
  }));
  return [...current, ...(made as EndpointSlice[])];
}

const sizes = (slices: readonly EndpointSlice[]) => slices.map((slice) => slice.endpoints?.length);

it.each<[string, ServiceEndpoint[], ServiceEndpoint[], number[]]>([
  ['a service without pods has one empty slice', noPods, noPods, [0]],
  ['a slice is filled before another begins', noPods, endpoints(0, endpointsMax + 1), [endpointsMax, 1]],
  ['a new pod takes a free place', endpoints(0, 2), endpoints(0, 3), [3]],
  ['pods that go leave their slice to the others', endpoints(0, 150), endpoints(100, 150), [50]],
  ['other port numbers have other slices', endpoints(0, 2), [...endpoints(0, 2), ...endpoints(2, 3, 81)], [2, 1]],
  ['the last pod leaves an empty slice', endpoints(0, 2), noPods, [0]],
])('%s', (_, before, wanted, expected) => {
  const slices = after(after([], before), wanted);
  expect(sizes(slices)).toEqual(expected);
  expect(planEndpointSlices(service, wanted, slices)).toEqual({ create: [], update: [], remove: [] });
});

it('changes one slice for one pod', () => {
  const slices = after([], endpoints(0, 250));
  const plan = planEndpointSlices(service, endpoints(0, 251), slices);
  expect([plan.create.length, plan.update.length, plan.remove.length]).toEqual([0, 1, 0]);
});

it('a service has slices for each of its families, and loses those of one that it gives up', () => {
  const dual = { ...service, spec: { ipFamilies: ['IPv4', 'IPv6'] } } as Service;
  const endpoint = { addresses: ['fd00::2'] };
  const slices = planEndpointSlices(dual, [{ endpoint, ports: [] }], []).create as EndpointSlice[];
  expect(slices).toMatchObject([
    { addressType: 'IPv4', endpoints: [] },
    { addressType: 'IPv6', endpoints: [endpoint] },
  ]);
  expect(planEndpointSlices(service, [], slices)).toEqual({ create: [], update: [], remove: [slices[1]] });
});

it.each([
  ['no owner', []],
  ['an earlier Service as its owner', [{ apiVersion: 'v1', kind: 'Service', name: 'web', uid: 'earlier' }]],
])('replaces a slice that has %s', (_, ownerReferences) => {
  const wanted = endpoints(0, 2);
  const slices = after([], wanted).map((slice) => ({ ...slice, metadata: { ...slice.metadata, ownerReferences } }));
  expect(planEndpointSlices(service, wanted, slices)).toEqual({
    ...planEndpointSlices(service, wanted, []),
    remove: slices,
  });
});

it('puts the first pod into the empty slice, with one write', () => {
  const slices = after([], noPods);
  const { create, update, remove } = planEndpointSlices(service, endpoints(0, 1), slices);
  expect([create, remove]).toEqual([[], []]);
  expect(update).toMatchObject([{ metadata: { name: slices[0]?.metadata.name }, ports: [{ port: 80 }] }]);
});
