import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { exerciseApiOperations } from '../../support/api-operations.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { TestNamespace } from '../../support/test-namespace.ts';
import { exerciseLifecycle } from './resource-lifecycle.ts';

const group = 'storage.k8s.io';

describe('the APIs of storage', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ nodes: 0, https: true });
  });
  afterAll(() => cluster.close());

  const storage = (resource: string) => new ResourceRequests(cluster, `/apis/${group}/v1/${resource}`);
  const volumeAttachment = (name: string) => ({
    metadata: { name },
    spec: { attacher: 'disks.lab.test', nodeName: 'node-1', source: { persistentVolumeName: 'pv-1' } },
    status: { attached: false },
  });

  it('serve every verb for the capacity of a zone', async () => {
    await exerciseApiOperations(cluster, {
      group,
      version: 'v1',
      resource: 'csistoragecapacities',
      namespace: await TestNamespace.create(cluster, 'capacities', { serviceAccount: false }),
      template: { storageClassName: 'nvme', capacity: '1Gi', nodeTopology: { matchLabels: { zone: 'a' } } },
    });
  });

  it('store, relabel and delete a CSIDriver for ephemeral volumes', () =>
    exerciseLifecycle(cluster, storage('csidrivers'), {
      spec: { podInfoOnMount: true, attachRequired: false, volumeLifecycleModes: ['Ephemeral'] },
    }));

  it('store, relabel and delete a CSINode without drivers', () =>
    exerciseLifecycle(cluster, storage('csinodes'), { spec: { drivers: null } }));

  it('store, relabel and delete a StorageClass with delayed binding', () =>
    exerciseLifecycle(cluster, storage('storageclasses'), {
      provisioner: 'disks.lab.test',
      volumeBindingMode: 'WaitForFirstConsumer',
    }));

  it('store, relabel and delete a VolumeAttributesClass with parameters', () =>
    exerciseLifecycle(cluster, storage('volumeattributesclasses'), {
      driverName: 'disks.lab.test',
      parameters: { iops: '4000' },
    }));

  it('delete VolumeAttachments by name, and by a label that they got later', async () => {
    const attachments = storage('volumeattachments');
    await attachments.create(volumeAttachment('journal'));
    expect((await attachments.get('journal')).metadata.name).toBe('journal');
    await attachments.patch('journal', { metadata: { labels: { tier: 'hot' } } });
    expect((await attachments.list('labelSelector=tier=hot')).items).toHaveLength(1);
    await attachments.delete('journal');
    expect((await attachments.list('labelSelector=tier=hot')).items).toEqual([]);

    for (const name of ['photos', 'videos']) {
      await attachments.create(volumeAttachment(name));
      const updated = await attachments.update(name, ({ metadata }) => {
        metadata.labels = { tier: 'cold' };
      });
      expect(updated.metadata.labels).toEqual({ tier: 'cold' });
    }
    await attachments.deleteCollection('labelSelector=tier=cold');
    expect((await attachments.list('labelSelector=tier=cold')).items).toEqual([]);
  });

  it('toggle status.attached through the status subresource', async () => {
    const attachments = storage('volumeattachments');
    const name = 'ledger';
    await attachments.create(volumeAttachment(name));
    await attachments.patch(name, { metadata: { labels: { tier: 'warm' } } });
    expect((await attachments.get(`${name}/status`)).status.attached).toBe(false);
    expect((await attachments.patch(`${name}/status`, { status: { attached: true } })).status.attached).toBe(true);
    const updated = await attachments.update(`${name}/status`, ({ status }) => {
      status.attached = false;
    });
    expect(updated.status.attached).toBe(false);
    await attachments.delete(name);
    expect((await attachments.list('labelSelector=tier=warm')).items).toEqual([]);
  });

  it('keep the driver and attributes of an inline CSI volume', async () => {
    const namespace = await TestNamespace.create(cluster, 'inline');
    await storage('csidrivers').create({
      metadata: { name: 'scratch.lab.test' },
      spec: { podInfoOnMount: true, volumeLifecycleModes: ['Ephemeral'] },
    });
    const pods = new ResourceRequests(cluster, namespace.path('pods'));
    await pods.create({
      metadata: { name: 'inline', labels: { disk: 'inline' } },
      spec: {
        containers: [{ name: 'app', image: 'registry.test/app:1', volumeMounts: [{ name: 'vol', mountPath: '/mnt' }] }],
        volumes: [{ name: 'vol', csi: { driver: 'scratch.lab.test', volumeAttributes: { size: 'small' } } }],
      },
    });
    expect((await pods.get('inline')).metadata.name).toBe('inline');
    const { items } = await pods.list('labelSelector=disk=inline');
    expect(items).toHaveLength(1);
    expect(items[0].spec.volumes[0].csi).toEqual({
      driver: 'scratch.lab.test',
      volumeAttributes: { size: 'small' },
    });
    const patched = await pods.strategicPatch('inline', { metadata: { labels: { disk: 'scratch' } } });
    expect(patched.metadata.labels.disk).toBe('scratch');
    await pods.delete('inline');
    await storage('csidrivers').delete('scratch.lab.test');
  });
});
