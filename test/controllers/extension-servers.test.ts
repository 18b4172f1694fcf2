import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { APIService, type ApiObject, ConfigMap, Namespace, resourceType, Service } from '@orrery/api';
import { startCluster, type TestCluster } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { SampleApiServer } from '../support/sample-api-server.ts';

const Comet = resourceType<ApiObject>('sky.example.com', 'v1alpha1', 'comets');
const manager = 'controller-manager-1';

const apiService = (group: string, version: string, service: object, more: object = {}) => ({
  metadata: { name: `${version}.${group}` },
  spec: { group, version, service, groupPriorityMinimum: 100, versionPriority: 100, ...more } as APIService['spec'],
});

describe('controllers and extension servers', () => {
  let cluster: TestCluster;
  let sample: SampleApiServer;

  beforeEach(async () => {
    cluster = await startCluster({
      services: ['storage', 'apiserver', 'controller-manager'],
      time: 'real',
      https: true,
    });
    sample = await SampleApiServer.start('sample.default.svc', cluster.certificates.frontProxyAuthority.certificate);
    const place = { namespace: 'default', name: 'sample' };
    await cluster.api.create(Service, { metadata: place, spec: { type: 'ExternalName', externalName: 'localhost' } });
    const service = { ...place, port: sample.port };
    const { caBundle } = sample;
    await cluster.api.create(APIService, apiService('sky.example.com', 'v1alpha1', service, { caBundle }));
    await available('v1alpha1.sky.example.com', 'True');
    const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
    await eventually(
      'its discovery has been fetched',
      async () => !(await cluster.raw.get('/apis', { accept })).text.includes('"Stale"'),
    );
  });
  afterEach(async () => {
    await cluster.close();
    await sample.stop();
  });

  const available = (name: string, wanted: string) =>
    cluster.waitFor(APIService, { namespace: '', name }, (found) =>
      Boolean(found?.status?.conditions?.some(({ type, status }) => type === 'Available' && status === wanted)),
    );
  const comet = (namespace: string, name: string, more: object = {}) =>
    cluster.api.create(Comet, { kind: 'Comet', metadata: { namespace, name, ...more } });
  const isThere = async (namespace: string, name: string) =>
    (await cluster.api.get(Comet, { namespace, name })) !== undefined;

  it("delete an extension server's objects with their namespace", async () => {
    const key = { namespace: '', name: 'shop' };
    await cluster.api.create(Namespace, { metadata: { name: 'shop' }, spec: {} });
    await comet('shop', 'sold');
    await comet('default', 'kept');
    await cluster.api.delete(Namespace, key);
    await cluster.waitFor(Namespace, key, (found) => found === undefined);
    expect([await isThere('shop', 'sold'), await isThere('default', 'kept')]).toEqual([false, true]);
  });

  it('see them as owners and as dependents', async () => {
    const namespace = 'default';
    const owner = await cluster.api.create(ConfigMap, { metadata: { namespace, name: 'owner' } });
    const { uid } = owner.metadata;
    const parent = await comet(namespace, 'owned', {
      ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid }],
    });
    const reference = { apiVersion: 'sky.example.com/v1alpha1', kind: 'Comet', name: 'owned' };
    const ownerReferences = [{ ...reference, uid: parent.metadata.uid }];
    const child = { namespace, name: 'grandchild' };
    await cluster.api.create(ConfigMap, { metadata: { ...child, ownerReferences } });
    // A new leader lists them at once; a running one every 30 seconds.
    await cluster.stop(manager);
    await cluster.start(manager);
    await cluster.api.delete(ConfigMap, { namespace, name: 'owner' });
    await cluster.waitFor(ConfigMap, child, (found) => found === undefined);
    expect(await isThere(namespace, 'owned')).toBe(false);
  });

  it('keep a namespace while a server that may hold something in it does not answer', async () => {
    const dead = { namespace: 'default', name: 'metrics-server' };
    await cluster.api.create(APIService, apiService('metrics.example.com', 'v1beta1', dead));
    await available('v1beta1.metrics.example.com', 'False');
    const key = { namespace: '', name: 'stuck' };
    await cluster.api.create(Namespace, { metadata: { name: 'stuck' }, spec: {} });
    await cluster.api.delete(Namespace, key);
    const waiting = await cluster.waitFor(Namespace, key, (found) => found?.status.conditions !== undefined);
    expect(waiting?.status.conditions).toContainEqual(
      expect.objectContaining({
        type: 'NamespaceDeletionDiscoveryFailure',
        status: 'True',
        reason: 'DiscoveryFailed',
        message:
          'Discovery failed for some groups, 1 failing: unable to retrieve the complete list of server APIs: metrics.example.com/v1beta1: stale GroupVersion discovery: metrics.example.com/v1beta1',
      }),
    );
    await cluster.api.delete(APIService, { namespace: '', name: 'v1beta1.metrics.example.com' });
    await cluster.waitFor(Namespace, key, (found) => found === undefined);
  });
});
