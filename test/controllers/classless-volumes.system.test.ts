import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { PersistentVolume, PersistentVolumeClaim } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const key = { namespace: 'default', name: 'maps' };
const accessModes = ['ReadWriteOnce'];
let cluster: TestCluster;

beforeEach(async () => {
  cluster = await startQuietCluster({ addOns: true });
  const spec = { accessModes, capacity: { storage: '2Gi' }, hostPath: { path: '/srv' } };
  await cluster.api.create(PersistentVolume, { metadata: { name: 'drawer' }, spec });
});
afterEach(() => cluster.close());

/** Creates a PVC, and returns its class and its PV. */
async function bindingOf(name: string, spec: object, annotations = {}): Promise<string> {
  await cluster.api.create(PersistentVolumeClaim, {
    metadata: { ...key, name, annotations },
    spec: { accessModes, resources: { requests: { storage: '1Gi' } }, ...spec },
  });
  await cluster.time.advance('3s');
  const claim = await cluster.api.get(PersistentVolumeClaim, { ...key, name });
  return `${claim?.spec.storageClassName}: ${claim?.status.phase === 'Bound' ? claim.spec.volumeName : claim?.status.phase}`;
}

it('a PVC without a class gets the default class, and only one with the empty class binds to a PV without one', async () => {
  expect(await bindingOf('any', {})).toBe('orrery-local: Pending');
  expect(await bindingOf('named', { volumeName: 'drawer' })).toBe('orrery-local: Pending');
  expect(await bindingOf('empty', { storageClassName: '' })).toBe(': drawer');
});

it('a PVC of the default class that an earlier release bound to a PV without a class stays bound', async () => {
  const annotations = {
    'pv.kubernetes.io/bind-completed': 'yes',
    'simulation.orrery.dev/prefer-classless-volumes': 'true',
  };
  expect(await bindingOf('old', { volumeName: 'drawer' }, annotations)).toBe('orrery-local: drawer');
});
