import { describe, expect, it } from '@jest/globals';
import {
  attachmentName,
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  Secret,
  StorageClass,
  VolumeAttachment,
} from '@orrery/api/objects';
import { GrpcCode, GrpcError } from '@orrery/grpc/plugins';
import { ForeignDriver } from './foreign-driver.ts';
import { volumeCluster } from './volume-cluster.ts';
import { claim, claimed, clusterWide, localClass, named, ofSize, podWith } from './volume-objects.ts';

const options = {
  nodes: 2,
  volumeProvisioner: true,
  settings: { 'volume-provisioner': { capacity: '1Gi' } },
};
const onFirst = { nodeName: 'node-1' };
const first = clusterWide('node-1');

describe('a CSI driver [ordered]', () => {
  const { cluster, create, get, merge, remove, running, told } = volumeCluster(options);
  const driver = new ForeignDriver('disks.example.com');
  const inline = { csi: { driver: driver.name, nodePublishSecretRef: { name: 'login' } } };
  const startDriver = () => driver.start(cluster().pluginSockets('node-1'));

  it('is waited for, announced, given secrets, tokens and facts of the pod, and asked for its health', async () => {
    await create(Secret, { metadata: named('login'), stringData: { user: 'ada' } });
    await create(Pod, podWith('inline', inline, onFirst));
    await told('inline', 'volume mode "Ephemeral" not supported by driver disks.example.com (no CSIDriver object)');
    const spec = {
      volumeLifecycleModes: ['Ephemeral', 'Persistent'],
      podInfoOnMount: true,
      tokenRequests: [{ audience: 'vault' }],
    };
    await create(CSIDriver, { metadata: { name: driver.name }, spec });
    await told('inline', 'driver name disks.example.com not found in the list of registered CSI drivers');
    await startDriver();
    const pod = await running('inline');

    expect((await get(CSINode, first))?.spec.drivers).toEqual([
      { name: driver.name, nodeID: 'i-1', topologyKeys: ['example.com/rack'], allocatable: { count: 7 } },
    ]);
    expect((await get(Node, first))?.metadata.labels).toMatchObject({ 'example.com/rack': 'a' });
    expect([...driver.published.values()]).toMatchObject([
      {
        targetPath: `/var/lib/kubelet/pods/${pod?.metadata.uid}/volumes/kubernetes.io~csi/data/mount`,
        secrets: { user: 'ada' },
        volumeContext: {
          'csi.storage.k8s.io/pod.name': 'inline',
          'csi.storage.k8s.io/serviceAccount.tokens': expect.stringMatching(/"vault":.*"token":"ey/),
        },
      },
    ]);
    driver.fault = 'the disk is failing';
    await told('inline', 'Volume data: the disk is failing');
    driver.fault = '';
    await remove(Pod, named('inline'));
    expect(driver.published.size).toBe(0);
  });

  it('that hangs holds up neither other pods nor the deletion of its own', async () => {
    driver.beforeAnswer = () => new Promise(() => {});
    await create(Pod, podWith('stuck', inline, onFirst));
    await cluster().time.runUntil(() => driver.published.size === 1);
    const since = cluster().time.now();
    await create(Pod, podWith('other', { emptyDir: {} }, onFirst));
    await running('other');
    await remove(Pod, named('stuck'));
    expect(cluster().time.now() - since).toBeLessThan(10_000);
    expect(driver.published.size).toBe(0);
    driver.beforeAnswer = async () => {};
  });

  it('has its volume attached, staged for all pods, and given back by a kubelet that has never seen the pod', async () => {
    const csi = { driver: driver.name, volumeHandle: 'vol-1' };
    const attachment = clusterWide(attachmentName(csi, 'node-1'));
    await create(PersistentVolume, {
      metadata: { name: 'disk' },
      spec: { csi, capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'] },
    });
    await create(PersistentVolumeClaim, claim('disk', { storageClassName: '' }));
    for (const name of ['one', 'two']) await create(Pod, podWith(name, claimed('disk'), onFirst));
    await told('one', 'timed out waiting for external-attacher of disks.example.com CSI driver to attach volume vol-1');
    expect(driver.staged.size).toBe(0);
    await merge(VolumeAttachment, attachment, { status: { attached: true, attachmentMetadata: { lun: '3' } } });
    for (const name of ['one', 'two']) await running(name);
    await remove(Pod, named('one'));
    expect([[...driver.staged], [...driver.published.values()]]).toMatchObject([
      ['vol-1'],
      [{ publishContext: { lun: '3' } }],
    ]);

    await cluster().crash('kubelet-node-1');
    await driver.stop();
    await cluster().settle(cluster().api.delete(Pod, named('two'), { gracePeriodSeconds: 0 }));
    await cluster().start('kubelet-node-1');
    await cluster().time.advance('40s');
    expect((await get(Node, first))?.status.volumesInUse).toEqual(['kubernetes.io/csi/disks.example.com^vol-1']);
    await startDriver();
    await cluster().waitFor(VolumeAttachment, attachment, (found) => found === undefined);
    expect([driver.staged.size, driver.published.size]).toEqual([0, 0]);
    await driver.stop();
    await cluster().waitFor(CSINode, first, (found) => !found?.spec.drivers?.length);
  });

  it('that turns out to need no attaching loses its attachments', async () => {
    await startDriver();
    await create(Pod, podWith('early', claimed('disk'), onFirst));
    await cluster().waitFor(Node, first, (node) => node?.status.volumesInUse?.length === 1);
    await cluster().waitForAll(VolumeAttachment, (all) => all.length === 1);
    await remove(CSIDriver, clusterWide(driver.name));
    await create(CSIDriver, { metadata: { name: driver.name }, spec: { attachRequired: false } });
    await cluster().waitForAll(VolumeAttachment, (all) => all.length === 0);
    await remove(Pod, named('early'));
  });

  it('that refuses to stage while the pod is deleted is not asked to unstage', async () => {
    await cluster().time.runUntil(() => driver.staged.size === 0);
    const unstagings = driver.unstagings;
    let isAsked = false;
    driver.beforeStaging = async () => {
      isAsked = true;
      await cluster().time.sleep(1_000);
      throw new GrpcError(GrpcCode.invalidArgument, 'no such disk');
    };
    await create(Pod, podWith('refused', claimed('disk'), onFirst));
    await cluster().time.runUntil(() => isAsked);
    await remove(Pod, named('refused'));
    await cluster().time.advance('10s');
    expect(driver.unstagings).toBe(unstagings);
  });
});

describe('the volume provisioner [ordered]', () => {
  const { cluster, create, merge, remove, running, told } = volumeCluster(options);
  const hasSize = (name: string, size: string) =>
    cluster().waitFor(PersistentVolumeClaim, named(name), (found) => found?.status.capacity?.storage === size);
  const hasRoom = (sizes: string) =>
    cluster().waitForAll(
      CSIStorageCapacity,
      (all) =>
        all
          .filter((one) => one.storageClassName === 'orrery-local')
          .map((one) => one.capacity)
          .sort()
          .join() === sizes,
    );
  const on = (node: string) => ({ nodeSelector: { 'kubernetes.io/hostname': node } });

  it('makes a volume where its first pod runs, which then pulls pods and copies there', async () => {
    await create(PersistentVolumeClaim, claim('data'));
    await create(Pod, podWith('writer', claimed('data'), on('node-1')));
    await running('writer');
    await create(PersistentVolumeClaim, claim('copy', { dataSource: { kind: 'PersistentVolumeClaim', name: 'data' } }));
    await create(Pod, podWith('reader', claimed('copy')));
    expect((await running('reader'))?.spec.nodeName).toBe('node-1');
    await hasRoom('1Gi,992Mi');
  });

  it('grows a volume as far as there is room, and frees it with its claim, also after a crash', async () => {
    await cluster().crash('volume-provisioner-node-1');
    await merge(PersistentVolumeClaim, named('data'), { spec: ofSize('2Gi') });
    await cluster().start('volume-provisioner-node-1');
    await told('data', 'node node-1 has 992Mi left, and 2032Mi are needed');
    await merge(PersistentVolumeClaim, named('data'), { spec: ofSize('508Mi') });
    await hasSize('data', '508Mi');
    await hasRoom('1Gi,500Mi');
    for (const name of ['writer', 'reader']) await remove(Pod, named(name));
    for (const name of ['data', 'copy']) await remove(PersistentVolumeClaim, named(name));
    await hasRoom('1Gi,1Gi');
  });

  it('leaves the last step of growing a file system to the kubelet, and retains what its class says', async () => {
    await create(StorageClass, localClass('kept', { reclaimPolicy: 'Retain', parameters: { enforceSize: 'true' } }));
    const { metadata } = await create(PersistentVolumeClaim, claim('kept', { storageClassName: 'kept' }));
    await hasSize('kept', '16Mi');
    await merge(PersistentVolumeClaim, named('kept'), { spec: ofSize('24Mi') });
    await told('kept', 'FileSystemResizeRequired');
    await create(Pod, podWith('grower', claimed('kept')));
    expect((await hasSize('kept', '24Mi'))?.status.conditions).toMatchObject([{ type: 'Unused', status: 'False' }]);
    await remove(Pod, named('grower'));
    await remove(PersistentVolumeClaim, named('kept'));
    await remove(PersistentVolume, clusterWide(`pvc-${metadata.uid}`));
    await hasRoom('1000Mi,1Gi');
  });

  it('has a ReadWriteOncePod volume mounted for one pod at a time, also without the scheduler', async () => {
    await create(PersistentVolumeClaim, claim('sole', { accessModes: ['ReadWriteOncePod'] }));
    await create(Pod, podWith('holder', claimed('sole'), on('node-1')));
    await running('holder');
    await create(Pod, podWith('next', claimed('sole'), onFirst));
    await told('next', 'ReadWriteOncePod access mode and is already in use by another pod');
    await remove(Pod, named('holder'));
    await running('next');
  });

  it('says why a claim gets nothing', async () => {
    await create(PersistentVolumeClaim, claim('huge', ofSize('1Ti')));
    await create(Pod, podWith('huge', claimed('huge')));
    await told('huge', 'did not have enough free storage');
    await create(StorageClass, localClass('odd', { parameters: { type: 'ssd' } }));
    await create(PersistentVolumeClaim, claim('odd', { storageClassName: 'odd' }));
    await told('odd', 'unknown parameter "type"');
  });

  it("has the default class only while there is none of the user's", async () => {
    const mark = 'storageclass.kubernetes.io/is-default-class';
    const isMarked = (value?: string) =>
      cluster().waitFor(
        StorageClass,
        clusterWide('orrery-local'),
        (found) => found?.metadata.annotations?.[mark] === value,
      );
    await create(StorageClass, {
      metadata: { name: 'own', annotations: { [mark]: 'true' } },
      provisioner: 'example.com/own',
    });
    await isMarked(undefined);
    await remove(StorageClass, clusterWide('own'));
    await isMarked('true');
  });
});
