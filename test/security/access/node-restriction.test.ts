import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api';
import { type RawAnswer, startCluster, type TestCluster } from '@orrery/testing';
import { nodeRequest } from '../../support/certificate-requests.fixture.ts';

const namespace = '/api/v1/namespaces/default';
const kubelet = { user: 'system:node:one' };
const mergePatch = { contentType: 'application/merge-patch+json' };

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({
    nodes: 0,
    services: ['storage', 'apiserver', 'controller-manager'],
    featureGates: { PodCertificateRequest: true },
    settings: {
      apiserver: {
        runtimeConfig: ['certificates.k8s.io/v1beta1=true'],
      },
    },
  });
  // Admission holds nodes to their own even where authorization would not.
  await create('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
    metadata: { name: 'one-may-do-everything' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: kubelet.user }],
  });
  for (const name of ['one', 'two']) await create('/api/v1/nodes', { metadata: { name } });
  for (const [name, nodeName] of [
    ['on-one', 'one'],
    ['on-two', 'two'],
  ]) {
    const spec = { nodeName, containers: [{ name: 'c', image: 'i' }] };
    await create(`${namespace}/pods`, { metadata: { name }, spec });
  }
});
afterAll(() => cluster.close());

/** As somebody who may do everything. */
async function create(path: string, body: object): Promise<RawAnswer['body']> {
  const answer = await cluster.raw.post(path, body);
  expect([answer.status, answer.text]).toEqual([201, expect.any(String)]);
  return answer.body;
}

const asKubelet = (path: string, body: object) => cluster.raw.post(path, body, kubelet);
const patchAsKubelet = (path: string, body: object) =>
  cluster.raw.request('PATCH', path, body, { ...kubelet, ...mergePatch });
const uidOf = async (path: string): Promise<string> => (await cluster.raw.get(path)).body.metadata.uid;

describe('mirror pods', () => {
  const mirror = async (owner: object = {}, spec: object = {}) => {
    const uid = await uidOf('/api/v1/nodes/one');
    const reference = { apiVersion: 'v1', kind: 'Node', name: 'one', uid, controller: true, ...owner };
    return {
      metadata: {
        name: 'mirror',
        annotations: { 'kubernetes.io/config.mirror': 'hash' },
        ownerReferences: [reference],
      },
      spec: { nodeName: 'one', containers: [{ name: 'c', image: 'i' }], ...spec },
    };
  };

  it('are made and deleted by the kubelet that runs them', async () => {
    const created = await asKubelet(`${namespace}/pods`, await mirror());
    expect([created.status, created.text]).toEqual([201, expect.any(String)]);
    const deleted = await cluster.raw.request('DELETE', `${namespace}/pods/mirror`, undefined, kubelet);
    expect(deleted.status).toBe(200);
  });

  it.each<[string, object, object]>([
    ['can only create pods with an owner reference set to itself', { name: 'two' }, {}],
    ['can only create pods with a controller owner reference set to itself', { controller: false }, {}],
    ['must not set blockOwnerDeletion on an owner reference', { blockOwnerDeletion: true }, {}],
    ['node one UID mismatch: expected other got ', { uid: 'other' }, {}],
    ['can only create pods with spec.nodeName set to itself', {}, { nodeName: 'two' }],
    [
      'can not create pods that reference secrets',
      {},
      { containers: [{ name: 'c', image: 'i', envFrom: [{ secretRef: { name: 's' } }] }] },
    ],
    [
      'can not create pods that reference persistentvolumeclaims',
      {},
      { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'c' } }] },
    ],
  ])('are refused: %s', async (text, owner, spec) => {
    const answer = await asKubelet(`${namespace}/pods`, await mirror(owner, spec));
    expect([answer.status, answer.body.message]).toEqual([403, expect.stringContaining(text)]);
  });
});

describe('a kubelet', () => {
  it('writes the status of its own pods, and nothing but the status', async () => {
    const status = { status: { message: 'm' } };
    expect((await patchAsKubelet(`${namespace}/pods/on-one/status`, status)).status).toBe(200);
    expect((await patchAsKubelet(`${namespace}/pods/on-two/status`, status)).body.message).toContain(
      'node "one" can only update pod status for pods with spec.nodeName set to itself',
    );
    const labels = { metadata: { labels: { a: 'b' } } };
    expect((await patchAsKubelet(`${namespace}/pods/on-one/status`, labels)).body.message).toContain(
      'node "one" cannot update labels through pod status',
    );
  });

  it('evicts and deletes its own pods only', async () => {
    const eviction = await asKubelet(`${namespace}/pods/on-two/eviction`, { metadata: { name: 'on-two' } });
    expect(eviction.body.message).toContain('node one can only evict pods with spec.nodeName set to itself');
    const deletion = await cluster.raw.request('DELETE', `${namespace}/pods/on-two`, undefined, kubelet);
    expect(deletion.body.message).toContain('node "one" can only delete pods with spec.nodeName set to itself');
  });

  it.each([
    [{ spec: { taints: [{ key: 'k', effect: 'NoSchedule' }] } }, 'is not allowed to modify taints'],
    [
      { metadata: { ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: 'two', uid: 'u' }] } },
      'is not allowed to modify ownerReferences',
    ],
  ])('does not change how others see its node: %j', async (patch, text) => {
    expect((await patchAsKubelet('/api/v1/nodes/one', patch)).body.message).toContain(text);
  });

  it('says how large a claim has become, and nothing else of it', async () => {
    await create(`${namespace}/persistentvolumeclaims`, {
      metadata: { name: 'claim' },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    });
    const path = `${namespace}/persistentvolumeclaims/claim`;
    expect((await patchAsKubelet(`${path}/status`, { status: { capacity: { storage: '1Gi' } } })).status).toBe(200);
    expect((await patchAsKubelet(`${path}/status`, { status: { phase: 'Lost' } })).body.message).toContain(
      'node "one" is not allowed to update fields other than status.quantity and status.conditions: status.phase',
    );
    expect((await patchAsKubelet(path, { metadata: { labels: { a: 'b' } } })).body.message).toContain(
      'may only update PVC status',
    );
  });

  it('has one lease, one CSINode and the devices of its own node', async () => {
    const leases = (name: string) => `/apis/coordination.k8s.io/v1/namespaces/${name}/leases`;
    const lease = { metadata: { name: 'one' }, spec: { holderIdentity: 'one' } };
    expect((await asKubelet(leases('kube-node-lease'), lease)).status).toBe(201);
    expect((await asKubelet(leases('default'), lease)).body.message).toContain(
      'can only access leases in the "kube-node-lease" system namespace',
    );
    const foreign = { metadata: { name: 'two' } };
    expect((await asKubelet(leases('kube-node-lease'), { ...lease, ...foreign })).body.message).toContain(
      'can only access node lease with the same name as the requesting node',
    );
    const csiNode = { ...foreign, spec: { drivers: [] } };
    expect((await asKubelet('/apis/storage.k8s.io/v1/csinodes', csiNode)).body.message).toContain(
      'can only access CSINode with the same name as the requesting node',
    );
    const slice = { driver: 'd.example.com', pool: { name: 'p', resourceSliceCount: 1 }, nodeName: 'two', devices: [] };
    const slices = '/apis/resource.k8s.io/v1/resourceslices';
    expect((await asKubelet(slices, { metadata: { name: 's' }, spec: slice })).body.message).toContain(
      'can only create ResourceSlice with the same NodeName as the requesting node',
    );
  });

  it('asks for certificates of its own name only', async () => {
    const answer = await asKubelet('/apis/certificates.k8s.io/v1/certificatesigningrequests', {
      metadata: { name: 'two' },
      spec: {
        signerName: 'kubernetes.io/kube-apiserver-client-kubelet',
        usages: ['client auth', 'digital signature'],
        request: Buffer.from(nodeRequest).toString('base64'),
      },
    });
    expect(answer.body.message).toContain('can only create a node CSR with CN=system:node:one');
  });
});

describe('tokens of service accounts', () => {
  const token = async (pod: string, spec: object = {}, reference: object = {}) => {
    const uid = await uidOf(`${namespace}/pods/${pod}`);
    const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name: pod, uid, ...reference };
    return asKubelet(`${namespace}/serviceaccounts/default/token`, { spec: { boundObjectRef, ...spec } });
  };

  it('are for the pods of the node that asks', async () => {
    const answer = await token('on-one');
    expect([answer.status, answer.body.status?.token]).toEqual([201, expect.any(String)]);
    expect((await token('on-two')).body.message).toContain(
      'node requested token bound to a pod scheduled on a different node',
    );
    expect((await token('on-one', { boundObjectRef: null })).body.message).toContain(
      'node requested token not bound to a pod',
    );
    expect((await token('on-one', {}, { uid: 'other' })).body.message).toContain(
      'the UID in the bound object reference (other) does not match the UID in record',
    );
    expect((await token('on-one', { audiences: ['a', 'b'] })).body.message).toContain(
      'node may only request 0 or 1 audiences',
    );
  });
});

it('asks for certificates of pods as they run', async () => {
  const requests = '/apis/certificates.k8s.io/v1beta1/namespaces/default/podcertificaterequests';
  const spec = {
    signerName: 'example.com/signer',
    podName: 'on-one',
    podUID: await uidOf(`${namespace}/pods/on-one`),
    serviceAccountName: 'default',
    serviceAccountUID: await uidOf(`${namespace}/serviceaccounts/default`),
    nodeName: 'one',
    nodeUID: await uidOf('/api/v1/nodes/one'),
  };
  const messageFor = async (change: object) =>
    (await asKubelet(requests, { metadata: { name: 'r' }, spec: { ...spec, ...change } })).body;
  expect(await messageFor({ nodeName: 'two' })).toMatchObject({
    code: 403,
    message: expect.stringContaining('Spec.NodeName="two", which is not the requesting node "one"'),
  });
  expect(await messageFor({ podUID: 'old' })).toMatchObject({
    code: 500,
    message: expect.stringContaining('contains pod UID ("old") which differs from running pod'),
  });
  expect(await messageFor({ podName: 'on-two', podUID: await uidOf(`${namespace}/pods/on-two`) })).toMatchObject({
    code: 403,
    message: expect.stringContaining('pod "default/on-two" is not running on node "one"'),
  });
  expect(await messageFor({ serviceAccountName: 'other' })).toMatchObject({
    code: 403,
    message: expect.stringContaining('contains serviceAccountName ("other") that differs from running pod ("default")'),
  });
});

it.each([
  '/api/v1/nodes',
  `${namespace}/pods`,
  `${namespace}/pods/on-one/eviction`,
  `${namespace}/serviceaccounts/default/token`,
  '/apis/certificates.k8s.io/v1/certificatesigningrequests',
  '/apis/certificates.k8s.io/v1beta1/namespaces/default/podcertificaterequests',
  '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases',
  '/apis/resource.k8s.io/v1/resourceslices',
  '/apis/storage.k8s.io/v1/csinodes',
])("refuses an empty object at %s as the client's mistake", async (path) => {
  for (const body of [{}, { metadata: { name: 'x' } }, { metadata: { name: 'x' }, spec: {} }]) {
    const { status } = await asKubelet(path, body);
    expect(Math.floor(status / 100)).toBe(4);
  }
});

it('does not stand in the way of a kubelet that runs pods', async () => {
  const own = await startCluster({ settings: { apiserver: { admission: { enable: ['NodeRestriction'] } } } });
  try {
    const spec = { containers: [{ name: 'c', image: 'i' }] };
    await own.raw.post(`${namespace}/pods`, { metadata: { name: 'p' }, spec });
    const key = { namespace: 'default', name: 'p' };
    await own.waitFor(Pod, key, (pod) => pod?.status?.phase === 'Running');
    await own.raw.request('DELETE', `${namespace}/pods/p`);
    await own.waitFor(Pod, key, (pod) => pod === undefined);
  } finally {
    await own.close();
  }
});
