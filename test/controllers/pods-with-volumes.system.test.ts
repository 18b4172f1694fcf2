import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  ServiceAccount,
  StorageClass,
} from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const namespace = 'default';
const accessModes = ['ReadWriteOnce'];
const provisioner = 'disks.example.com';
const noProvisioner = 'kubernetes.io/no-provisioner';
const zone = 'topology.kubernetes.io/zone';
const clusterWide = (name: string) => ({ namespace: '', name });

describe('pods with volumes', () => {
  let cluster: TestCluster;
  beforeEach(async () => {
    cluster = await startQuietCluster({ nodes: 2, patience: '30s' });
    await cluster.waitFor(ServiceAccount, { namespace, name: 'default' }, (found) => found !== undefined);
    for (const name of ['node-1', 'node-2']) {
      const body = { metadata: { labels: { [zone]: name === 'node-1' ? 'west' : 'east' } } };
      await cluster.settle(cluster.api.patch(Node, clusterWide(name), { type: 'merge', body }));
    }
  });
  afterEach(() => cluster.close());

  const storageClass = (name: string, spec: object = {}) =>
    cluster.settle(
      cluster.api.create(StorageClass, {
        metadata: { name },
        provisioner: noProvisioner,
        volumeBindingMode: 'WaitForFirstConsumer',
        ...spec,
      }),
    );
  const claim = (name: string, spec: object = {}) => {
    const resources = { requests: { storage: '1Gi' } };
    const draft = { metadata: { namespace, name }, spec: { accessModes, resources, ...spec } };
    return cluster.settle(cluster.api.create(PersistentVolumeClaim, draft));
  };
  const volume = (name: string, spec: object = {}, labels = {}) => {
    const source = { hostPath: { path: '/tmp/disk' }, capacity: { storage: '1Gi' }, accessModes };
    return cluster.settle(
      cluster.api.create(PersistentVolume, { metadata: { name, labels }, spec: { ...source, ...spec } }),
    );
  };
  /** A pod that uses the claim of its own name, unless it says another. */
  const pod = (name: string, claimName = name) => {
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName } }];
    const spec = { containers: [{ name: 'main', image: 'web:1' }], volumes };
    return cluster.settle(cluster.api.create(Pod, { metadata: { namespace, name }, spec }));
  };
  const runs = (name: string) =>
    cluster.waitFor(Pod, { namespace, name }, (found) => found?.status.phase === 'Running');
  const waits = async (name: string) => {
    const messageOf = (found: Pod | undefined) =>
      found?.status.conditions?.find(({ reason }) => reason === 'Unschedulable')?.message;
    return messageOf(await cluster.waitFor(Pod, { namespace, name }, (found) => messageOf(found) !== undefined));
  };
  const on = (name: string) => ({
    nodeAffinity: {
      required: {
        nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [name] }] }],
      },
    },
  });

  it('wait for claims that should be bound already', async () => {
    await pod('web');
    expect(await waits('web')).toContain('0/2 nodes are available: persistentvolumeclaim "web" not found.');
    await claim('web');
    await cluster.waitFor(
      Pod,
      { namespace, name: 'web' },
      (found) =>
        found?.status.conditions?.[0]?.message?.includes('pod has unbound immediate PersistentVolumeClaims.') === true,
    );
    await volume('disk');
    await runs('web');
  });

  it('go where a volume of the node is free, each to its own', async () => {
    await storageClass('local');
    for (const name of ['node-1', 'node-2']) await volume(name, { storageClassName: 'local', ...on(name) });
    for (const name of ['a', 'b', 'c']) await claim(name, { storageClassName: 'local' });
    for (const name of ['a', 'b', 'c']) await pod(name);
    const placed = [await runs('a'), await runs('b')];
    expect(placed.map((one) => one?.spec.nodeName).sort()).toEqual(['node-1', 'node-2']);
    expect(await waits('c')).toContain("2 node(s) didn't find available persistent volumes to bind");
    await volume('late', { storageClassName: 'local', ...on('node-2') });
    expect((await runs('c'))?.spec.nodeName).toBe('node-2');
  });

  it('share a claim that has waited for the first of them', async () => {
    await storageClass('local');
    for (const name of ['node-1', 'node-2']) await volume(name, { storageClassName: 'local', ...on(name) });
    await claim('shared', { storageClassName: 'local' });
    await Promise.all(['a', 'b', 'c'].map((name) => pod(name, 'shared')));
    const nodes = new Set<string | undefined>();
    for (const name of ['a', 'b', 'c']) nodes.add((await runs(name))?.spec.nodeName);
    expect(nodes.size).toBe(1);
  });

  it('have volumes made where their class and the free storage allow it', async () => {
    const metadata = { name: provisioner };
    await cluster.settle(cluster.api.create(CSIDriver, { metadata, spec: { storageCapacity: true } }));
    const allowedTopologies = [{ matchLabelExpressions: [{ key: zone, values: ['east'] }] }];
    await storageClass('made', { provisioner, allowedTopologies });
    const { uid } = (await claim('web', { storageClassName: 'made' })).metadata;
    await pod('web');
    const message = await waits('web');
    expect(message).toContain("1 node(s) did not have enough free storage, 1 node(s) didn't find available persistent");
    await cluster.settle(
      cluster.api.create(CSIStorageCapacity, {
        metadata: { namespace, name: 'east' },
        storageClassName: 'made',
        capacity: '10Gi',
        nodeTopology: { matchLabels: { [zone]: 'east' } },
      }),
    );
    const key = { namespace, name: 'web' };
    const selected = 'volume.kubernetes.io/selected-node';
    await cluster.waitFor(PersistentVolumeClaim, key, (one) => one?.metadata.annotations?.[selected] === 'node-2');
    const claimRef = { namespace, name: 'web', uid };
    await volume('made', { storageClassName: 'made', claimRef });
    expect((await runs('web'))?.spec.nodeName).toBe('node-2');
  });

  it('look for another node when no volume could be made', async () => {
    await storageClass('made', { provisioner });
    await claim('web', { storageClassName: 'made' });
    await pod('web');
    const key = { namespace, name: 'web' };
    const selected = 'volume.kubernetes.io/selected-node';
    await cluster.waitFor(PersistentVolumeClaim, key, (one) => one?.metadata.annotations?.[selected] !== undefined);
    const body = { metadata: { annotations: { [selected]: null } } };
    await cluster.settle(cluster.api.patch(PersistentVolumeClaim, key, { type: 'merge', body }));
    await cluster.waitFor(PersistentVolumeClaim, key, (one) => one?.metadata.annotations?.[selected] !== undefined);
    const found = await cluster.settle(cluster.api.get(Pod, key));
    expect(found?.status.conditions?.map(({ message }) => message)).toContainEqual(
      expect.stringContaining('binding volumes: provisioning failed for PVC "web"'),
    );
  });

  it('go to the zone of their volume, and share it only where the claim says so', async () => {
    await volume('disk', { accessModes: ['ReadWriteOncePod'] }, { [zone]: 'east' });
    await claim('web', { accessModes: ['ReadWriteOncePod'] });
    await pod('web');
    expect((await runs('web'))?.spec.nodeName).toBe('node-2');
    await pod('other', 'web');
    expect(await waits('other')).toContain('ReadWriteOncePod access mode already in-use by another pod');
    await cluster.settle(cluster.api.delete(Pod, { namespace, name: 'web' }));
    await runs('other');
  });

  it('go where the driver takes one more volume', async () => {
    for (const [name, count] of Object.entries({ 'node-1': 0, 'node-2': 1 })) {
      const drivers = [{ name: provisioner, nodeID: name, allocatable: { count } }];
      await cluster.settle(cluster.api.create(CSINode, { metadata: { name }, spec: { drivers } }));
    }
    for (const name of ['a', 'b']) {
      await volume(name, { hostPath: undefined, csi: { driver: provisioner, volumeHandle: name } });
      await claim(name);
      await cluster.waitFor(PersistentVolumeClaim, { namespace, name }, (one) => one?.status.phase === 'Bound');
    }
    await pod('a');
    await cluster.waitFor(Pod, { namespace, name: 'a' }, (found) => found?.spec.nodeName === 'node-2');
    await pod('b');
    expect(await waits('b')).toContain('2 node(s) exceed max volume count');
  });
});
