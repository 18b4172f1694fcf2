import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { TestNamespace } from '../../support/test-namespace.ts';

describe('persistent volumes and their claims', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster({ nodes: 0 });
  });
  afterAll(() => cluster.close());

  const volumes = () => new ResourceRequests(cluster, '/api/v1/persistentvolumes');
  const claimsIn = async (name: string) => {
    const namespace = await TestNamespace.create(cluster, name);
    return new ResourceRequests(cluster, namespace.path('persistentvolumeclaims'));
  };
  const volume = (name: string, labels: object, storageClassName: string) => ({
    metadata: { name, labels },
    spec: {
      capacity: { storage: '6Gi' },
      accessModes: ['ReadWriteOnce'],
      persistentVolumeReclaimPolicy: 'Retain',
      storageClassName,
      csi: { driver: 'disks.shop.example', volumeHandle: `disk-${name}` },
    },
  });
  const claim = (name: string, labels: object, storageClassName: string) => ({
    metadata: { name, labels },
    spec: { accessModes: ['ReadWriteOnce'], storageClassName, resources: { requests: { storage: '6Gi' } } },
  });
  const has = (labels: object) => expect.objectContaining(labels);

  it('can be relabelled by PATCH and PUT, and deleted by name and by label', async () => {
    const claims = await claimsIn('pv-lifecycle');
    const everywhere = new ResourceRequests(cluster, '/api/v1/persistentvolumeclaims');
    const own = { shelf: 'lifecycle' };
    const label = 'labelSelector=shelf=lifecycle';
    const none = async (requests: ResourceRequests, selector = label) =>
      eventually(cluster, async () => (await requests.list(selector)).items.length === 0);
    expect((await volumes().list(label)).items).toEqual([]);
    expect((await everywhere.list(label)).items).toEqual([]);

    await volumes().create(volume('pv-first', own, 'lifecycle'));
    await claims.create(claim('pvc-first', own, 'lifecycle'));
    expect((await volumes().list(label)).items).toHaveLength(1);
    expect((await claims.list(label)).items).toHaveLength(1);
    const patchedVolume = await volumes().strategicPatch('pv-first', {
      metadata: { labels: { rack: 'r4' } },
    });
    expect(patchedVolume.metadata.labels).toEqual(has({ rack: 'r4' }));
    const patchedClaim = await claims.strategicPatch('pvc-first', {
      metadata: { labels: { team: 'media' } },
    });
    expect(patchedClaim.metadata.labels).toEqual(has({ team: 'media' }));
    expect((await volumes().get('pv-first')).metadata.uid).toBe(patchedVolume.metadata.uid);
    expect((await claims.get('pvc-first')).metadata.uid).toBe(patchedClaim.metadata.uid);
    await claims.delete('pvc-first');
    await none(claims);
    await volumes().delete('pv-first');
    await none(volumes());

    await volumes().create(volume('pv-second', own, 'lifecycle'));
    await claims.create(claim('pvc-second', own, 'lifecycle'));
    const updatedVolume = await volumes().update('pv-second', ({ metadata }) => {
      metadata.labels.rack = 'r9';
    });
    expect(updatedVolume.metadata.labels).toEqual(has({ rack: 'r9' }));
    const updatedClaim = await claims.update('pvc-second', ({ metadata }) => {
      metadata.labels.team = 'billing';
    });
    expect(updatedClaim.metadata.labels).toEqual(has({ team: 'billing' }));
    expect((await everywhere.list('labelSelector=team=billing')).items).toHaveLength(1);
    await claims.deleteCollection('labelSelector=team=billing');
    await none(claims);
    await volumes().deleteCollection('labelSelector=rack=r9');
    await none(volumes());
  });

  it('store the conditions, reason and message that clients write to /status', async () => {
    const claims = await claimsIn('pv-status');
    const own = { shelf: 'status' };
    await volumes().create(volume('pv-status', own, 'status'));
    await claims.create(claim('pvc-status', own, 'status'));
    const named = { message: 'one mirror is offline', reason: 'Degraded' };
    const updated = { message: 'both mirrors are in sync', reason: 'Repaired' };

    expect(['Pending', 'Bound']).toContain((await claims.get('pvc-status/status')).status.phase);
    expect((await volumes().get('pv-status/status')).metadata.name).toBe('pv-status');
    const condition = {
      type: 'BackedUp',
      status: 'True',
      reason: 'Nightly',
      message: '310 files saved',
    };
    const patchedClaim = await claims.patch('pvc-status/status', { status: { conditions: [condition] } });
    expect(patchedClaim.status.conditions).toMatchObject([condition]);
    expect((await volumes().patch('pv-status/status', { status: named })).status).toMatchObject(named);

    const updatedClaim = await claims.update('pvc-status/status', ({ status }) => {
      status.conditions.push({ ...condition, type: 'Verified' });
    });
    expect(updatedClaim.status.conditions).toContainEqual(expect.objectContaining({ type: 'Verified' }));
    const updatedVolume = await volumes().update('pv-status/status', ({ status }) => {
      Object.assign(status, updated);
    });
    expect(updatedVolume.status).toMatchObject(updated);
    await claims.delete('pvc-status');
    await volumes().delete('pv-status');
    await eventually(cluster, async () => (await volumes().isGone('pv-status')) && (await claims.isGone('pvc-status')));
  });
});
