import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type RawAnswer, startCluster, type TestCluster } from '@orrery/testing';
import { parseAllDocuments } from 'yaml';
import { provisionedVolume } from '../../../apps/volume-provisioner/src/claims/provisioned-volume.ts';
import { claim, fromSnapshot, localClass, snapshot } from '../../node/volumes/volume-objects.ts';
import { applyJoinObjects } from './join-objects.fixture.ts';

const driver = 'local.orrery.dev';
const selectedNode = 'volume.kubernetes.io/selected-node';
const volumes = '/api/v1/persistentvolumes';
const claims = '/api/v1/namespaces/default/persistentvolumeclaims';
const capacities = '/apis/storage.k8s.io/v1/namespaces/kube-system/csistoragecapacities';
const snapshots = '/apis/snapshot.storage.k8s.io/v1/namespaces/default/volumesnapshots';
const contents = '/apis/snapshot.storage.k8s.io/v1/volumesnapshotcontents';

type Body = RawAnswer['body'];
let cluster: TestCluster;
let storageClass: Body;
let statusBeforeJoinObjects: number;
let count = 0;

beforeAll(async () => {
  cluster = await startCluster({ nodes: 0, services: ['storage', 'apiserver'] });
  const kinds = readFileSync(new URL('../../../k8s-manifests/volume-snapshots/kinds.yaml', import.meta.url), 'utf8');
  for (const kind of parseAllDocuments(kinds)) await cluster.apply(kind.toJS());
  const classes = '/apis/storage.k8s.io/v1/storageclasses';
  storageClass = await create(classes, localClass('now'));
  await create(classes, localClass('late', { volumeBindingMode: 'WaitForFirstConsumer' }));
  statusBeforeJoinObjects = await by('one', 'POST', volumes, volumeFor(await claimOn('one'), 'one'));
  await applyJoinObjects(cluster);
});
afterAll(() => cluster.close());

async function create(path: string, body: object): Promise<Body> {
  const response = await cluster.raw.post(path, body);
  expect([response.status, response.text]).toEqual([201, expect.any(String)]);
  return response.body;
}

async function by(node: string, method: 'POST' | 'PATCH' | 'DELETE', path: string, body?: object): Promise<number> {
  const contentType = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  return (await cluster.raw.request(method, path, body, { user: `system:node:${node}`, contentType })).status;
}

/** The node `two` is denied what `one` is then allowed. */
async function onlyOneMay(method: Parameters<typeof by>[1], path: string, bodyOf?: (node: string) => object) {
  expect(await by('two', method, path, bodyOf?.('two'))).toBe(403);
  expect(await by('one', method, path, bodyOf?.('one'))).toBeLessThan(300);
}

function claimOn(node: string | undefined, spec: object = {}, provisioner = driver): Promise<Body> {
  const draft = claim(`claim-${count++}`, { storageClassName: 'now', ...spec });
  const annotations = { 'volume.kubernetes.io/storage-provisioner': provisioner, [selectedNode]: node };
  return create(claims, { ...draft, metadata: { ...draft.metadata, annotations } });
}

function volumeFor(pvc: Body, node: string): Body {
  const accessibleTopology = [{ segments: { 'kubernetes.io/hostname': node } }];
  const volumeId = `${node}/pvc-${pvc.metadata.uid}`;
  const made = { volumeId, accessibleTopology, capacityBytes: 1n << 24n, volumeContext: {}, contentSource: undefined };
  return provisionedVolume(pvc, storageClass, made);
}

async function claimWithVolumeOnOne(): Promise<string> {
  const { metadata } = await create(volumes, volumeFor(await claimOn('one'), 'one'));
  return (await claimOn('one', { volumeName: metadata.name })).metadata.name;
}

it('nodes provision nothing in a cluster that no host can join', () => {
  expect(statusBeforeJoinObjects).toBe(403);
});

it('only the selected node creates, expands and deletes a volume', async () => {
  const pvc = await claimOn('one');
  const path = `${volumes}/pvc-${pvc.metadata.uid}`;
  await onlyOneMay('POST', volumes, (node) => volumeFor(pvc, node));
  await onlyOneMay('PATCH', path, () => ({ spec: { capacity: { storage: '1Gi' } } }));
  expect(await by('one', 'PATCH', path, { spec: { claimRef: null } })).toBe(403);
  await onlyOneMay('DELETE', path);
});

it.each<[string, (csi: object) => object]>([
  ['a hostPath', () => ({ csi: undefined, hostPath: { path: '/data' } })],
  ['another driver', (csi) => ({ csi: { ...csi, driver: 'example.com' } })],
  ["another node's handle", (csi) => ({ csi: { ...csi, volumeHandle: 'two/data' } })],
  ['a Secret', (csi) => ({ csi: { ...csi, nodePublishSecretRef: { namespace: 'kube-system', name: 'token' } } })],
  ['no node affinity', () => ({ nodeAffinity: undefined })],
  ['no claim', () => ({ claimRef: undefined })],
])('a node creates no volume with %s', async (_, change) => {
  const { metadata, spec } = volumeFor(await claimOn('one'), 'one');
  expect(await by('one', 'POST', volumes, { metadata, spec: { ...spec, ...change(spec.csi) } })).toBe(403);
});

it('a node that RBAC grants more may write any volume, but no claim', async () => {
  const rbac = '/apis/rbac.authorization.k8s.io/v1';
  const metadata = { name: 'volume-admin' };
  const rule = { apiGroups: [''], resources: ['persistentvolumes', 'persistentvolumeclaims'], verbs: ['*'] };
  await create(`${rbac}/clusterroles`, { metadata, rules: [rule] });
  await create(`${rbac}/clusterrolebindings`, {
    metadata,
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', ...metadata },
    subjects: [{ kind: 'User', name: 'system:node:trusted' }],
  });
  const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/data' } };
  expect(await by('one', 'POST', volumes, { metadata, spec })).toBe(403);
  expect(await by('trusted', 'POST', volumes, { metadata, spec })).toBe(201);
  expect(await by('trusted', 'DELETE', `${volumes}/${metadata.name}`)).toBe(200);
  const path = `${claims}/${(await claimOn('one')).metadata.name}`;
  expect(await by('trusted', 'PATCH', path, { spec: { volumeName: 'other' } })).toBe(403);
});

it("a node serves no other provisioner's claim", async () => {
  expect(await by('one', 'POST', volumes, volumeFor(await claimOn('one', {}, 'example.com'), 'one'))).toBe(403);
});

it('a node takes only unassigned claims that bind immediately, and returns only its own', async () => {
  const select = (node: string | null) => ({ metadata: { annotations: { [selectedNode]: node } } });
  const late = await claimOn(undefined, { storageClassName: 'late' });
  expect(await by('one', 'PATCH', `${claims}/${late.metadata.name}`, select('one'))).toBe(403);
  const path = `${claims}/${(await claimOn(undefined)).metadata.name}`;
  expect(await by('one', 'PATCH', path, { ...select('one'), spec: { volumeName: 'other' } })).toBe(403);
  await onlyOneMay('PATCH', path, () => select('one'));
  expect(await by('two', 'PATCH', path, select('two'))).toBe(403);
  await onlyOneMay('PATCH', path, () => select(null));
});

it("only a volume's node reports its size, and clones it", async () => {
  const name = await claimWithVolumeOnOne();
  await onlyOneMay('PATCH', `${claims}/${name}/status`, () => ({ status: { capacity: { storage: '1Gi' } } }));
  const clone = await claimOn('two', { dataSource: { kind: 'PersistentVolumeClaim', name } });
  await onlyOneMay('POST', volumes, (node) => volumeFor(clone, node));
});

it('a node reports only its own capacity', async () => {
  const name = `one-${storageClass.metadata.uid}`;
  const nodeTopology = { matchLabels: { 'kubernetes.io/hostname': 'one' } };
  const capacity = { metadata: { name }, storageClassName: 'now', nodeTopology };
  expect(await by('one', 'POST', capacities, { ...capacity, nodeTopology: {} })).toBe(403);
  await onlyOneMay('POST', capacities, () => capacity);
  await onlyOneMay('PATCH', `${capacities}/${name}`, () => ({ capacity: '1Gi' }));
});

it("only a volume's node takes, restores and deletes its snapshot", async () => {
  const { apiVersion, metadata } = await create(snapshots, snapshot('copy', await claimWithVolumeOnOne()));
  const name = `snapcontent-${metadata.uid}`;
  const volumeSnapshotRef = { namespace: 'default', name: 'copy', uid: metadata.uid };
  await onlyOneMay('POST', contents, (node) => ({
    apiVersion,
    kind: 'VolumeSnapshotContent',
    metadata: { name },
    spec: { driver, deletionPolicy: 'Delete', source: { volumeHandle: `${node}/data` }, volumeSnapshotRef },
  }));
  const taken = (node: string) => ({ status: { snapshotHandle: `${node}/copy` } });
  expect(await by('one', 'PATCH', `${contents}/${name}/status`, taken('two'))).toBe(403);
  await onlyOneMay('PATCH', `${contents}/${name}/status`, taken);
  await onlyOneMay('PATCH', `${snapshots}/copy/status`, () => ({ status: { readyToUse: true } }));
  const restored = await claimOn(undefined, fromSnapshot('copy'));
  await onlyOneMay('POST', volumes, (node) => volumeFor(restored, node));
  await onlyOneMay('DELETE', `${contents}/${name}`);
});
