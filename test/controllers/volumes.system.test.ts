import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  type Draft,
  Event,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  ServiceAccount,
  StatefulSet,
  StorageClass,
  VolumeAttachment,
} from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const key = { namespace: 'default', name: 'data' };
const accessModes = ['ReadWriteOnce'];
const resources = { requests: { storage: '1Gi' } };
const provisioner = 'disks.example.com';
const containers = [{ name: 'main', image: 'web:1' }];

/** A volume as a driver makes it for a claim. */
function madeVolume({ metadata }: PersistentVolumeClaim, storageClassName: string): Draft<PersistentVolume> {
  const { namespace, name, uid } = metadata;
  const volume = { csi: { driver: provisioner, volumeHandle: uid }, capacity: { storage: '1Gi' }, accessModes };
  return {
    metadata: { name: `pvc-${uid}`, annotations: { 'pv.kubernetes.io/provisioned-by': provisioner } },
    spec: {
      ...volume,
      storageClassName,
      persistentVolumeReclaimPolicy: 'Delete',
      claimRef: { kind: 'PersistentVolumeClaim', namespace, name, uid },
    },
  };
}

describe('volumes', () => {
  let cluster: TestCluster;
  beforeEach(async () => {
    cluster = await startQuietCluster({ patience: '30s' });
    const account = { namespace: 'default', name: 'default' };
    await cluster.waitFor(ServiceAccount, account, (found) => found !== undefined);
  });
  afterEach(() => cluster.close());

  const storageClass = (name: string, annotations = {}) =>
    cluster.settle(cluster.api.create(StorageClass, { metadata: { name, annotations }, provisioner }));
  const claim = (spec: object = {}) =>
    cluster.settle(
      cluster.api.create(PersistentVolumeClaim, { metadata: key, spec: { accessModes, resources, ...spec } }),
    );
  const disk = (spec: object = {}) => {
    const source = { hostPath: { path: '/tmp/disk' }, capacity: { storage: '2Gi' }, accessModes };
    return cluster.settle(
      cluster.api.create(PersistentVolume, { metadata: { name: 'disk' }, spec: { ...source, ...spec } }),
    );
  };
  const volumeIs = (phase: string | undefined, name = 'disk') =>
    cluster.waitFor(PersistentVolume, { namespace: '', name }, (volume) => volume?.status.phase === phase);
  const claimIs = (phase: string | undefined) =>
    cluster.waitFor(PersistentVolumeClaim, key, (found) => found?.status.phase === phase);
  const told = async (name: string) => {
    await cluster.time.advance('1s');
    const { items } = await cluster.settle(cluster.api.list(Event, { namespace: 'default' }));
    return items.filter((event) => event.involvedObject.name === name).map(({ reason, message }) => [reason, message]);
  };

  it('comes to a claim that has waited, is released with it, and goes to the next when somebody says so', async () => {
    await claim();
    await disk({ persistentVolumeReclaimPolicy: 'Retain' });
    await claimIs('Bound');
    await cluster.settle(cluster.api.delete(PersistentVolumeClaim, key));
    await volumeIs('Released');
    await claim();
    await cluster.time.advance('1s');
    expect((await cluster.settle(cluster.api.get(PersistentVolumeClaim, key)))?.status.phase).toBe('Pending');
    const body = { spec: { claimRef: null } };
    await cluster.settle(cluster.api.patch(PersistentVolume, { namespace: '', name: 'disk' }, { type: 'merge', body }));
    await claimIs('Bound');
  });

  it('is lost to a claim when somebody takes it away', async () => {
    await disk();
    await claim();
    await claimIs('Bound');
    const volume = { namespace: '', name: 'disk' };
    const body = { metadata: { finalizers: null } };
    await cluster.settle(cluster.api.delete(PersistentVolume, volume));
    await cluster.settle(cluster.api.patch(PersistentVolume, volume, { type: 'merge', body }));
    await claimIs('Lost');
    expect(await told('data')).toContainEqual([
      'ClaimLost',
      'Bound claim has lost its PersistentVolume. Data on the volume is lost!',
    ]);
  });

  it('is not recycled', async () => {
    await disk({ persistentVolumeReclaimPolicy: 'Recycle' });
    await claim();
    await claimIs('Bound');
    await cluster.settle(cluster.api.delete(PersistentVolumeClaim, key));
    await volumeIs('Failed');
    expect(await told('disk')).toContainEqual(['VolumeFailedRecycle', 'No recycler plugin found for the volume!']);
  });

  it('gives old claims the default class once there is one', async () => {
    await claim();
    const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
    await storageClass('standard', annotations);
    const found = await cluster.waitFor(PersistentVolumeClaim, key, (one) => one?.spec.storageClassName === 'standard');
    await cluster.waitFor(
      PersistentVolumeClaim,
      key,
      (one) => one?.metadata.annotations?.['volume.kubernetes.io/storage-provisioner'] === provisioner,
    );
    await cluster.settle(cluster.api.create(PersistentVolume, madeVolume(found as PersistentVolumeClaim, 'standard')));
    await claimIs('Bound');
  });

  it('is attached to the node of the pod that needs it, and detached after it', async () => {
    await storageClass('made');
    const made = madeVolume(await claim({ storageClassName: 'made' }), 'made');
    await cluster.settle(cluster.api.create(PersistentVolume, made));
    await claimIs('Bound');
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: key.name } }];
    const web = { namespace: 'default', name: 'web' };
    await cluster.settle(cluster.api.create(Pod, { metadata: web, spec: { containers, volumes } }));
    const [attachment] = await cluster.waitForAll(VolumeAttachment, (all) => all.length === 1);
    if (attachment === undefined) throw new Error('no attachment');
    await cluster.settle(cluster.api.updateStatus(VolumeAttachment, { ...attachment, status: { attached: true } }));
    const node = { namespace: '', name: attachment.spec.nodeName };
    await cluster.waitFor(Node, node, (one) => one?.status.volumesAttached?.length === 1);
    expect(await told('web')).toContainEqual([
      'SuccessfulAttachVolume',
      `AttachVolume.Attach succeeded for volume "${made.metadata.name}" `,
    ]);
    await cluster.settle(cluster.api.delete(Pod, web));
    await cluster.waitForAll(VolumeAttachment, (all) => all.length === 0);
    await cluster.waitFor(Node, node, (one) => one?.status.volumesAttached === undefined);
  });

  it('goes with the StatefulSet that is to take its claims along', async () => {
    await disk({ persistentVolumeReclaimPolicy: 'Retain' });
    const labels = { app: 'web' };
    const web = { namespace: 'default', name: 'web' };
    const spec = {
      serviceName: 'web',
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers } },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: { accessModes, resources } }],
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Retain' },
    };
    await cluster.settle(cluster.api.create(StatefulSet, { metadata: web, spec } as never));
    await cluster.waitFor(StatefulSet, web, (set) => set?.status.availableReplicas === 1);
    await volumeIs('Bound');
    await cluster.settle(cluster.api.delete(StatefulSet, web));
    await cluster.waitForAll(PersistentVolumeClaim, (all) => all.length === 0);
    await volumeIs('Released');
  });
});
