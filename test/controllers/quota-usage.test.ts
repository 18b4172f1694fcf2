import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';

const merge = { contentType: 'application/merge-patch+json' };
const resourceApi = '/apis/resource.k8s.io/v1';

let cluster: TestCluster;
let namespace = '';
let count = 0;
beforeEach(async () => {
  cluster = await startCluster({ nodes: 0 });
});
afterEach(() => cluster.close());

const core = (resource: string) => `/api/v1/namespaces/${namespace}/${resource}`;
const claims = () => `${resourceApi}/namespaces/${namespace}/resourceclaims`;

/** A new namespace with these quotas, by name. */
async function givenQuotas(specs: Record<string, object>): Promise<void> {
  count += 1;
  namespace = `team-${count}`;
  await cluster.raw.post('/api/v1/namespaces', { metadata: { name: namespace } });
  for (const [name, spec] of Object.entries(specs)) {
    expect(await cluster.raw.post(core('resourcequotas'), { metadata: { name }, spec })).toMatchObject({ status: 201 });
  }
  await cluster.time.advance('1s');
}

async function used(name: string): Promise<Record<string, string>> {
  await cluster.time.advance('1s');
  return (await cluster.raw.get(core(`resourcequotas/${name}`))).body.status.used;
}

/** What the controller finds by itself, without what admission has charged. */
async function recounted(name: string): Promise<Record<string, string>> {
  await cluster.raw.request('PATCH', core(`resourcequotas/${name}/status`), { status: { used: null } }, merge);
  await cluster.raw.request('PATCH', core(`resourcequotas/${name}`), { spec: { hard: { secrets: '1' } } }, merge);
  const { secrets: _, ...rest } = await used(name);
  return rest;
}

function createPod(name: string, limits?: object) {
  const containers = [{ name: 'c', image: 'orrery.local/hello:1', resources: { limits } }];
  return cluster.raw.post(core('pods'), { metadata: { name }, spec: { containers } });
}

function createClaim(name: string, requests: object[], metadata: object = {}) {
  const named = requests.map((request, index) => ({ name: `r${index}`, ...request }));
  return cluster.raw.post(claims(), { metadata: { name, ...metadata }, spec: { devices: { requests: named } } });
}

const exactly = (deviceClassName: string, count: number) => ({ exactly: { deviceClassName, count } });

describe('an update that moves an object between scopes', () => {
  it('is charged to the quota that a pod enters and given back to the one that it leaves', async () => {
    await givenQuotas({
      timed: { scopes: ['Terminating'], hard: { pods: '1' } },
      lasting: { scopes: ['NotTerminating'], hard: { pods: '2' } },
    });
    for (const name of ['a', 'b']) await createPod(name);
    const limit = (name: string) =>
      cluster.raw.request('PATCH', core(`pods/${name}`), { spec: { activeDeadlineSeconds: 3600 } }, merge);

    expect(await limit('a')).toMatchObject({ status: 200 });
    expect((await limit('b')).body.message).toContain(
      'exceeded quota: timed, requested: pods=1, used: pods=1, limited: pods=1',
    );
    expect([await used('timed'), await used('lasting')]).toEqual([{ pods: '1' }, { pods: '1' }]);
  });

  it('is given back when a PVC leaves a VolumeAttributesClass', async () => {
    const matchExpressions = [{ scopeName: 'VolumeAttributesClass', operator: 'In', values: ['gold'] }];
    await givenQuotas({ gold: { scopeSelector: { matchExpressions }, hard: { persistentvolumeclaims: '1' } } });
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    await cluster.raw.post(core('persistentvolumeclaims'), { metadata: { name: 'data' }, spec });
    const setClass = (targetVolumeAttributesClassName: string) =>
      cluster.raw.request(
        'PATCH',
        core('persistentvolumeclaims/data/status'),
        { status: { modifyVolumeStatus: { targetVolumeAttributesClassName, status: 'Pending' } } },
        merge,
      );

    await setClass('gold');
    expect(await used('gold')).toEqual({ persistentvolumeclaims: '1' });
    await setClass('silver');
    expect(await used('gold')).toEqual({ persistentvolumeclaims: '0' });
  });
});

describe('a quota on devices', () => {
  const fast = 'fast.deviceclass.resource.k8s.io/devices';
  const slow = 'slow.deviceclass.resource.k8s.io/devices';

  it('refuses a claim for more than it allows, and gets back what a deleted claim had', async () => {
    await givenQuotas({ devices: { hard: { [fast]: '1' } } });
    expect(await used('devices')).toEqual({ [fast]: '0' });
    const { status, body } = await createClaim('three', [exactly('fast', 3)]);
    expect(status).toBe(403);
    expect(body.message).toContain(
      `exceeded quota: devices, requested: ${fast}=3, used: ${fast}=0, limited: ${fast}=1`,
    );

    await createClaim('one', [exactly('fast', 1)]);
    expect(await used('devices')).toEqual({ [fast]: '1' });
    await cluster.raw.request('DELETE', `${claims()}/one`);
    expect(await used('devices')).toEqual({ [fast]: '0' });
  });

  it('counts the worst case of allocationMode All and of firstAvailable', async () => {
    const number = 'count/resourceclaims.resource.k8s.io';
    await givenQuotas({ devices: { hard: { [fast]: '99', [slow]: '99', [number]: '9' } } });
    const firstAvailable = [
      { name: 'a', deviceClassName: 'fast', count: 2 },
      { name: 'b', deviceClassName: 'fast', count: 5 },
      { name: 'c', deviceClassName: 'slow', allocationMode: 'All' },
    ];
    await createClaim('mixed', [exactly('fast', 1), { firstAvailable }]);
    const expected = { [fast]: '6', [slow]: '32', [number]: '1' };
    expect([await used('devices'), await recounted('devices')]).toEqual([expected, expected]);
  });

  it('counts each device once, whether a pod asks for it as an extended resource or a claim does', async () => {
    const [byClass, explicit, implicit] = [
      'gpu.deviceclass.resource.k8s.io/devices',
      'requests.example.com/gpu',
      'requests.deviceclass.resource.kubernetes.io/gpu',
    ];
    const deviceClass = { metadata: { name: 'gpu' }, spec: { extendedResourceName: 'example.com/gpu' } };
    await cluster.raw.post(`${resourceApi}/deviceclasses`, deviceClass);
    await givenQuotas({ devices: { hard: { [byClass]: '99', [explicit]: '99', [implicit]: '99' } } });

    const pod = await createPod('p', { 'example.com/gpu': '2', 'deviceclass.resource.kubernetes.io/gpu': '1' });
    expect(await used('devices')).toEqual({ [byClass]: '0', [explicit]: '2', [implicit]: '1' });

    const ofPod = {
      annotations: { 'resource.kubernetes.io/extended-resource-claim': 'true' },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'p', uid: pod.body.metadata.uid, controller: true }],
    };
    await createClaim('of-pod', [exactly('gpu', 3)], ofPod);
    expect(await used('devices')).toEqual({ [byClass]: '3', [explicit]: '3', [implicit]: '3' });

    await createClaim('again-of-pod', [exactly('gpu', 3)], ofPod);
    await createClaim('plain', [exactly('gpu', 1)]);
    const expected = { [byClass]: '7', [explicit]: '7', [implicit]: '7' };
    expect([await used('devices'), await recounted('devices')]).toEqual([expected, expected]);
  });
});

it('counts extended resources where resource.k8s.io is not served', async () => {
  await cluster.close();
  cluster = await startCluster({
    nodes: 0,
    services: ['storage', 'apiserver', 'controller-manager'],
    controllers: ['resourcequota-controller', 'serviceaccount-controller'],
    settings: { apiserver: { runtimeConfig: ['resource.k8s.io/v1=false'] } },
  });
  await givenQuotas({ devices: { hard: { 'requests.example.com/gpu': '3' } } });
  await createPod('p', { 'example.com/gpu': '2' });
  expect(await recounted('devices')).toEqual({ 'requests.example.com/gpu': '2' });
});
