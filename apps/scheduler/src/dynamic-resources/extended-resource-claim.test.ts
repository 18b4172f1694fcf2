import { expect, it } from '@jest/globals';
import type { DeviceClass, Pod } from '@orrery/api/objects';
import { planExtendedResourceClaim } from './extended-resource-claim.ts';
import { classesByResource } from './extended-resource-classes.ts';

const gpu = 'example.com/gpu';
const container = (name: string, count: number, more = {}) => ({
  name,
  resources: { requests: { [gpu]: `${count}`, cpu: '1' } },
  ...more,
});

function planned(initContainers: object[], containers: object[]) {
  const pod = { metadata: { namespace: 'default', name: 'web', uid: '1' }, spec: { initContainers, containers } };
  const plan = planExtendedResourceClaim(pod as Pod, new Map([[gpu, 'gpus']]));
  return (
    plan && {
      counts: plan.claim.spec.devices?.requests?.map(({ name, exactly }) => `${name}: ${exactly?.count}`),
      uses: plan.requestMappings.map(({ containerName, requestName }) => `${containerName}: ${requestName}`),
    }
  );
}

it('makes no claim for a request of zero', () => {
  expect(planned([], [container('main', 0)])).toBeUndefined();
});

it('lends init containers the devices of containers that start later, and requests only the largest remainder', () => {
  const sidecar = container('sidecar', 1, { restartPolicy: 'Always' });
  const initContainers = [container('small', 1), container('early', 4), sidecar, container('late', 4)];
  expect(planned(initContainers, [container('main', 2)])).toEqual({
    counts: ['container-2-request-1: 1', 'container-3-request-1: 2', 'container-4-request-1: 2'],
    uses: [
      'sidecar: container-2-request-1',
      'main: container-4-request-1',
      'small: container-2-request-1',
      'early: container-2-request-1',
      'early: container-4-request-1',
      'early: container-3-request-1',
      'late: container-4-request-1',
      'late: container-3-request-1',
    ],
  });
});

it('gives a resource to the newest class that names it, then to the first by name', () => {
  const classes = Object.entries({ c: 2026, a: 2025, b: 2026 }).map(([name, year]) => ({
    metadata: { name, creationTimestamp: `${year}-01-01T00:00:00Z` },
    spec: { extendedResourceName: gpu },
  }));
  const byResource = classesByResource(classes as DeviceClass[]);
  expect(byResource.get(gpu)).toBe('b');
  expect(byResource.get('deviceclass.resource.kubernetes.io/a')).toBe('a');
});
