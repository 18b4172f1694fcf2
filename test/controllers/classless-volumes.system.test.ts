import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { Event, PersistentVolume, PersistentVolumeClaim, StatefulSet, StorageClass } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const namespace = 'default';
const accessModes = ['ReadWriteOnce'];
const claimSpec = { accessModes, resources: { requests: { storage: '1Gi' } } };
const isDefault = 'storageclass.kubernetes.io/is-default-class';
const preference = 'simulation.orrery.dev/prefer-classless-volumes';
const warning = expect.stringMatching(/PVC "maps" can bind to PV "drawer".*with a default StorageClass.*not bind/);
let cluster: TestCluster;

const rest = () => cluster.time.advance('3s');
const createClaim = (spec = {}, name = 'maps') =>
  cluster.raw.post('/api/v1/namespaces/default/persistentvolumeclaims', {
    metadata: { name },
    spec: { ...claimSpec, ...spec },
  });
const createVolume = (spec = {}, name = 'drawer') =>
  cluster.raw.post('/api/v1/persistentvolumes', {
    metadata: { name, labels: { wood: 'oak' } },
    spec: { accessModes, capacity: { storage: '2Gi' }, hostPath: { path: '/srv' }, ...spec },
  });

async function annotateClass(annotations: object): Promise<void> {
  await cluster.api.patch(
    StorageClass,
    { namespace: '', name: 'orrery-local' },
    { type: 'merge', body: { metadata: { annotations } } },
  );
  await rest();
}

/** Each PVC's class and PV. */
async function bindings(): Promise<string[]> {
  await rest();
  const { items } = await cluster.api.list(PersistentVolumeClaim);
  return items.map(
    ({ spec, status }) =>
      `${spec.storageClassName ?? 'unset'}: ${status.phase === 'Bound' ? spec.volumeName : status.phase}`,
  );
}

async function warningEvents(): Promise<unknown[]> {
  const { items } = await cluster.api.list(Event, { namespace });
  return items.filter(({ reason }) => reason === 'DefaultStorageClassIgnored').map(({ message }) => message);
}

beforeAll(async () => {
  cluster = await startQuietCluster({ addOns: true });
});
afterEach(async () => {
  const deleteAll = (path: string) => cluster.raw.request('DELETE', `${path}?gracePeriodSeconds=0`);
  await deleteAll('/apis/apps/v1/namespaces/default/statefulsets');
  await deleteAll('/api/v1/namespaces/default/pods');
  await deleteAll('/api/v1/namespaces/default/persistentvolumeclaims');
  await deleteAll('/api/v1/persistentvolumes');
  await cluster.waitForAll(PersistentVolume, ({ length }) => length === 0);
  await cluster.api.delete(StorageClass, { namespace: '', name: 'mine' });
  await annotateClass({ [preference]: null });
  await deleteAll('/api/v1/namespaces/default/events');
});
afterAll(() => cluster.close());

describe.each(['PV', 'PVC'])('with simulated pods and the %s first, a PVC', (first) => {
  /** Returns the warnings of both responses. */
  async function createBoth(claim = {}, volume = {}): Promise<string[]> {
    const creations = [() => createVolume(volume), () => createClaim(claim)];
    const warnings: string[] = [];
    for (const create of first === 'PV' ? creations : creations.reverse()) warnings.push(...(await create()).warnings);
    return warnings;
  }

  it.each([{}, { volumeName: 'drawer' }, { selector: { matchLabels: { wood: 'oak' } } }])(
    'with %j binds to a PV without a class, with a warning',
    async (claim) => {
      expect(await createBoth(claim)).toEqual([warning]);
      expect(await bindings()).toEqual([first === 'PV' ? 'unset: drawer' : 'orrery-local: drawer']);
      expect(await warningEvents()).toEqual([warning]);
    },
  );

  it.each([
    [{ storageClassName: '' }, {}, ': drawer'],
    [{}, { claimRef: { namespace, name: 'maps' } }, 'orrery-local: drawer'],
    [{ volumeName: 'drawer' }, { storageClassName: 'orrery-local' }, 'orrery-local: drawer'],
    [{ storageClassName: 'orrery-local' }, {}, 'orrery-local: Pending'],
    [{ volumeName: 'chest' }, {}, 'orrery-local: Pending'],
    [{ selector: { matchLabels: { wood: 'pine' } } }, {}, 'orrery-local: Pending'],
    [{}, { capacity: { storage: '1Mi' } }, 'orrery-local: Pending'],
    [{}, { storageClassName: 'manual' }, 'orrery-local: Pending'],
    [{}, { claimRef: { namespace, name: 'charts' } }, 'orrery-local: Pending'],
  ])('with %j and a PV with %j behaves as upstream', async (claim, volume, expected) => {
    expect(await createBoth(claim, volume)).toEqual([]);
    expect(await bindings()).toEqual([expected]);
    expect(await warningEvents()).toEqual([]);
  });

  it("is kept from the PV by a user's default class", async () => {
    const metadata = { name: 'mine', annotations: { [isDefault]: 'true' } };
    await cluster.api.create(StorageClass, {
      metadata,
      provisioner: 'local.orrery.dev',
      volumeBindingMode: 'WaitForFirstConsumer',
    });
    await rest();
    expect(await createBoth()).toEqual([]);
    expect(await bindings()).toEqual(['mine: Pending']);
  });

  it('is kept from the PV once the user has opted out', async () => {
    await annotateClass({ [preference]: 'false' });
    expect(await createBoth()).toEqual([]);
    expect(await bindings()).toEqual(['orrery-local: Pending']);
  });
});

it('gives the default class to the second of two PVCs for one PV, and then the next PV', async () => {
  await cluster.stop('controller-manager-1');
  await createVolume();
  await createClaim();
  await createClaim({}, 'charts');
  await cluster.start('controller-manager-1');
  expect((await bindings()).sort()).toEqual(['orrery-local: Pending', 'unset: drawer']);
  await createVolume({}, 'chest');
  expect((await bindings()).sort()).toEqual(['orrery-local: chest', 'unset: drawer']);
});

it('binds a PVC that got the default class retroactively', async () => {
  await annotateClass({ [isDefault]: null });
  await createClaim();
  expect(await bindings()).toEqual(['unset: Pending']);
  await annotateClass({ [isDefault]: 'true' });
  expect(await bindings()).toEqual(['orrery-local: Pending']);
  await createVolume();
  expect(await bindings()).toEqual(['orrery-local: drawer']);
});

it('prefers a reserved PV, then the smallest', async () => {
  await createVolume({ capacity: { storage: '9Gi' } }, 'attic');
  await createVolume({ capacity: { storage: '5Gi' }, claimRef: { namespace, name: 'charts' } }, 'chest');
  await createVolume();
  await createClaim({}, 'charts');
  await createClaim();
  expect(await bindings()).toEqual(['orrery-local: chest', 'unset: drawer']);
});

it.each([
  [{ selector: { matchExpressions: [{ key: 'wood', operator: 'Like' }] } }, 422],
  [{ resources: { requests: { storage: 'plenty' } } }, 400],
  [{ resources: undefined, accessModes: undefined }, 422],
])('rejects a PVC with %j as invalid', async (spec, status) => {
  await createVolume();
  expect(await createClaim(spec)).toMatchObject({ status, warnings: [] });
});

it.each(['OrderedReady', 'Parallel'] as const)(
  'gives a StatefulSet (%s) the PV, and provisions the rest',
  async (podManagementPolicy) => {
    const key = { namespace, name: 'atlas' };
    const labels = { app: 'atlas' };
    const containers = [{ name: 'db', image: 'db', volumeMounts: [{ name: 'maps', mountPath: '/maps' }] }];
    await createVolume();
    await cluster.api.create(StatefulSet, {
      metadata: key,
      spec: {
        replicas: 2,
        podManagementPolicy,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers } },
        volumeClaimTemplates: [{ metadata: { name: 'maps' }, spec: claimSpec }],
      },
    });
    await cluster.waitFor(StatefulSet, key, (set) => set?.status.readyReplicas === 2);
    expect((await bindings()).sort()).toEqual([expect.stringMatching(/^orrery-local: pvc-/), 'unset: drawer']);
  },
);
