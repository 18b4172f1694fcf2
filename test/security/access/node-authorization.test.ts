import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type RawAnswer, startCluster, type TestCluster } from '@orrery/testing';

const home = '/api/v1/namespaces/default';
const kubelet = { user: 'system:node:one' };

/** What a stolen kubelet certificate reaches: what its node's pods need, and nothing else. */
describe('the kubelet of a node [ordered]', () => {
  let cluster: TestCluster;
  const create = (path: string, name: string, more: object = {}) =>
    cluster.raw.post(path, { metadata: { name }, ...more });
  const get = (path: string): Promise<RawAnswer> => cluster.raw.request('GET', path, undefined, kubelet);
  const container = { name: 'c', image: 'i' };

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 0, services: ['storage', 'apiserver', 'controller-manager'] });
    for (const name of ['own', 'mounted', 'of-volume', 'foreign']) await create(`${home}/secrets`, name);
    for (const name of ['settings', 'foreign']) await create(`${home}/configmaps`, name);
    for (const name of ['one', 'two']) await create('/api/v1/nodes', name);
    const resources = { requests: { storage: '1Gi' } };
    await create(`${home}/persistentvolumeclaims`, 'data', {
      spec: { accessModes: ['ReadWriteOnce'], storageClassName: '', volumeName: 'disk', resources },
    });
    await create('/api/v1/persistentvolumes', 'disk', {
      spec: {
        accessModes: ['ReadWriteOnce'],
        capacity: { storage: '1Gi' },
        claimRef: { namespace: 'default', name: 'data' },
        csi: { driver: 'd', volumeHandle: 'h', nodeStageSecretRef: { name: 'of-volume', namespace: 'default' } },
      },
    });
    const envFrom = [{ secretRef: { name: 'own' } }, { configMapRef: { name: 'settings' } }];
    const volumes = [
      { name: 's', secret: { secretName: 'mounted' } },
      { name: 'd', persistentVolumeClaim: { claimName: 'data' } },
    ];
    await create(`${home}/pods`, 'on-one', {
      spec: { nodeName: 'one', containers: [{ ...container, envFrom }], volumes },
    });
    const foreign = [{ secretRef: { name: 'foreign' } }];
    await create(`${home}/pods`, 'on-two', {
      spec: { nodeName: 'two', containers: [{ ...container, envFrom: foreign }] },
    });
  });
  afterAll(() => cluster.close());

  it.each([
    'secrets/own',
    'secrets/mounted',
    'secrets/of-volume',
    'configmaps/settings',
    'persistentvolumeclaims/data',
    'pods/on-one',
    'pods?fieldSelector=spec.nodeName%3Done',
    'services',
  ])('reads what its pods need: %s', async (path) => {
    expect((await get(`${home}/${path}`)).status).toBe(200);
  });

  it.each([
    ['secrets/foreign', "no relationship found between node 'one' and this object"],
    ['configmaps/foreign', "no relationship found between node 'one' and this object"],
    ['pods/on-two', "no relationship found between node 'one' and this object"],
    ['secrets', 'No Object name found'],
    ['pods', 'can only list/watch pods with spec.nodeName field selector'],
    ['pods?fieldSelector=spec.nodeName%3Dtwo', 'can only list/watch pods with spec.nodeName field selector'],
    ['endpoints', 'cannot list resource "endpoints"'],
  ])('does not read %s', async (path, reason) => {
    const { status, body } = await get(`${home}/${path}`);
    expect([status, body.message]).toEqual([403, expect.stringContaining(reason)]);
  });

  it.each([
    ['/api/v1/nodes', "node 'one' cannot read all nodes, only its own Node object"],
    ['/api/v1/nodes/two', "node 'one' cannot read 'two', only its own Node object"],
    ['/apis/rbac.authorization.k8s.io/v1/clusterroles', 'cannot list resource "clusterroles"'],
    [`${home}/serviceaccounts`, 'can only create tokens for individual service accounts'],
  ])('does not see the rest of the cluster: %s', async (path, reason) => {
    const { status, body } = await get(path);
    expect([status, body.message]).toEqual([403, expect.stringContaining(reason)]);
  });

  it('loses access with the pod', async () => {
    await cluster.raw.request('DELETE', `${home}/pods/on-one?gracePeriodSeconds=0`, undefined, {});
    expect((await get(`${home}/secrets/own`)).status).toBe(403);
  });
});
