import { expect, it } from '@jest/globals';
import type { Device, DeviceClass, ResourceClaim, ResourceSlice, resourceV1 } from '@orrery/api/objects';
import { nodeWith } from '../cluster-cache/cluster.fixture.ts';
import { allocateDevices } from './allocate-devices.ts';
import { DevicePools } from './device-pools.ts';
import { DeviceSelectors } from './device-selectors.ts';
import { DeviceUsage } from './device-usage.ts';

const { node } = nodeWith({ name: 'one' });
const driver = 'gpu.example.com';

function gpu(name: string, more: Partial<Device> = {}): Device {
  return { name, attributes: { model: { string: name[0] ?? '' } }, ...more };
}

function slice(devices: Device[], more: Partial<resourceV1.ResourceSliceSpec> = {}): ResourceSlice {
  const pool = { name: 'main', generation: 1, resourceSliceCount: 1 };
  return { metadata: { name: 'slice' }, spec: { driver, pool, nodeName: 'one', devices, ...more } } as ResourceSlice;
}

function claim(requests: object[], more: object = {}): ResourceClaim {
  const named = requests.map((request, index) => ({ name: `r${index}`, ...request }));
  return {
    metadata: { namespace: 'shop', name: 'c' },
    spec: { devices: { requests: named, ...more } },
  } as ResourceClaim;
}

const one = (more: object = {}) => ({ exactly: { deviceClassName: 'gpu', ...more } });
const model = (name: string) => ({
  selectors: [{ cel: { expression: `device.attributes["${driver}"].model == "${name}"` } }],
});
const tainted = gpu('a1', { taints: [{ key: 'broken', effect: 'NoSchedule' }] });
const shareable = gpu('a1', { allowMultipleAllocations: true, capacity: { memory: { value: '10Gi' } } });
const memory = (amount: string) => one({ capacity: { requests: { memory: amount } } });
const part = (name: string, size: string) =>
  gpu(name, { consumesCounters: [{ counterSet: 'a', counters: { memory: { value: size } } }] });
const partitions = (...devices: Device[]) =>
  slice(devices, { sharedCounters: [{ name: 'a', counters: { memory: { value: '8Gi' } } }] });
const three = [gpu('a1'), gpu('b1'), gpu('b2')];
const withLinks = (...all: resourceV1.DeviceAttribute[]) => [
  slice(all.map((links, i) => gpu(`d${i}`, { attributes: { links } }))),
];
const links = (test: string) =>
  one({ selectors: [{ cel: { expression: `device.attributes["${driver}"].links.${test}` } }] });

it.each([
  {
    name: 'those whose list or scalar includes a value',
    slices: withLinks(
      { ints: [1] },
      { ints: [1, 2] },
      { int: 2 },
      { versions: ['1.0.0'] },
      { strings: ['a'] },
      { bools: [false] },
    ),
    claims: [claim(['false', '"a"', 'semver("1.0.0")', '2', '2'].map((value) => links(`includes(${value})`)))],
    expected: ['d5', 'd4', 'd3', 'd1', 'd2'],
  },
  {
    name: 'those whose lists all share one value',
    slices: withLinks({ ints: [1, 2] }, { ints: [2, 3] }, { ints: [3, 1] }, { string: '2' }, { int: 2 }),
    claims: [claim([one({ count: 3 })], { constraints: [{ matchAttribute: `${driver}/links` }] })],
    expected: ['d0', 'd1', 'd4'],
  },
  {
    name: 'those whose lists are disjoint',
    slices: withLinks({ ints: [1, 2] }, { ints: [2, 3] }, { int: 1 }, { ints: [3, 4] }),
    claims: [claim([one({ count: 2 })], { constraints: [{ distinctAttribute: `${driver}/links` }] })],
    expected: ['d0', 'd3'],
  },
  { name: 'the first device', claims: [claim([one()])], expected: ['a1'] },
  { name: 'one that the selector chooses', claims: [claim([one(model('b'))])], expected: ['b1'] },
  { name: 'several for one request', claims: [claim([one({ count: 2 })])], expected: ['a1', 'b1'] },
  { name: 'different ones for two claims', claims: [claim([one()]), claim([one()])], expected: ['a1', 'b1'] },
  {
    name: 'another one first, so that the second request finds its own',
    claims: [claim([one(), one(model('a'))])],
    expected: ['b1', 'a1'],
  },
  { name: 'all that match', claims: [claim([one({ allocationMode: 'All', ...model('b') })])], expected: ['b1', 'b2'] },
  { name: 'none, where all include one in use', taken: ['b2'], claims: [claim([one({ allocationMode: 'All' })])] },
  { name: 'none, where there are too few', claims: [claim([one({ count: 4 })])] },
  {
    name: 'what is in use, to look on',
    taken: ['a1'],
    claims: [claim([one({ adminAccess: true })])],
    expected: ['a1'],
  },
  {
    name: 'devices that are alike',
    claims: [claim([one({ count: 2 })], { constraints: [{ matchAttribute: `${driver}/model` }] })],
    expected: ['b1', 'b2'],
  },
  {
    name: 'devices that differ',
    claims: [claim([one(model('b')), one()], { constraints: [{ distinctAttribute: `${driver}/model` }] })],
    expected: ['b1', 'a1'],
  },
  {
    name: 'the first option that can be had',
    claims: [
      claim([
        {
          firstAvailable: [
            { name: 'many', deviceClassName: 'gpu', count: 9 },
            { name: 'few', deviceClassName: 'gpu', count: 2 },
          ],
        },
      ]),
    ],
    expected: ['a1', 'b1'],
  },
  { name: 'no tainted device', devices: [tainted], claims: [claim([one()])] },
  {
    name: 'a tainted one that is tolerated',
    devices: [tainted],
    claims: [claim([one({ tolerations: [{ key: 'broken', operator: 'Exists' }] })])],
    expected: ['a1'],
  },
  {
    name: 'parts of one device for two claims',
    devices: [shareable],
    claims: [claim([memory('6Gi')]), claim([memory('4Gi')])],
    expected: ['a1', 'a1'],
  },
  { name: 'no more than there is', devices: [shareable], claims: [claim([memory('6Gi')]), claim([memory('5Gi')])] },
  {
    name: 'partitions that fit beside each other',
    slices: [partitions(part('whole', '8Gi'), part('half1', '4Gi'), part('half2', '4Gi'))],
    claims: [claim([one({ count: 2 })])],
    expected: ['half1', 'half2'],
  },
  {
    name: 'nothing of a pool that is being updated',
    slices: [slice(three, { pool: { name: 'main', generation: 2, resourceSliceCount: 2 } })],
    claims: [claim([one()])],
  },
])('gives $name', ({ devices = three, slices = [slice(devices)], taken = [], claims, expected }) => {
  const usage = new DeviceUsage();
  const results = taken.map((device) => ({ request: 'r', driver, pool: 'main', device }));
  usage.set('other', { devices: { results } });
  const classOf = () => ({ metadata: { name: 'gpu' }, spec: {} }) as DeviceClass;
  const market = { usage, selectors: new DeviceSelectors(), classOf, newShareId: () => 'share' };
  const plan = allocateDevices(claims, node, new DevicePools(slices).on(node), market);
  expect(plan?.flatMap((allocation) => allocation.devices?.results?.map(({ device }) => device))).toEqual(expected);
});
