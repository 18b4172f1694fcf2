import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap, Namespace, Pod, ServiceAccount } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';

const jobs = '/apis/batch/v1/namespaces/default/jobs';
const controllers = '/api/v1/namespaces/default/replicationcontrollers';
const warning = expect.stringContaining('child pods are preserved by default when jobs are deleted');
const containers = [{ name: 'c', image: 'orrery.local/hello:1' }];

let cluster: TestCluster;
beforeAll(async () => {
  // Unset, as in `orrery up`.
  const settings = { 'controller-manager': { namespaceDeletionGracePeriodMs: undefined } };
  cluster = await startCluster({ nodes: 0, settings });
  await cluster.waitFor(ServiceAccount, { namespace: 'default', name: 'default' }, (found) => found !== undefined);
});
afterAll(() => cluster.close());

describe('a deletion', () => {
  it.each([
    { of: 'a Job without a policy', name: 'nap', path: jobs, orphans: true, warnings: [warning] },
    { of: 'a collection of Jobs', name: 'all', path: jobs, target: '', orphans: true, warnings: [warning] },
    { of: 'a Job in the background', name: 'bg', path: jobs, target: '/bg?propagationPolicy=Background' },
    { of: 'a Job with orphanDependents=false', name: 'old', path: jobs, target: '/old?orphanDependents=false' },
    {
      of: 'a Job with a foreground finalizer',
      name: 'fg',
      path: jobs,
      finalizers: ['foregroundDeletion'],
      warnings: [warning],
    },
    { of: 'a ReplicationController without a policy', name: 'keep', path: controllers, orphans: true },
    { of: 'a ReplicaSet without a policy', name: 'set', path: '/apis/apps/v1/namespaces/default/replicasets' },
  ])('of $of', async ({ name, path, target = `/${name}`, finalizers, orphans = false, warnings = [] }) => {
    const labels = { app: name };
    const template = { metadata: { labels }, spec: { containers, ...(path === jobs && { restartPolicy: 'Never' }) } };
    const spec = { template, ...(name === 'set' && { selector: { matchLabels: labels } }) };
    expect(await cluster.raw.post(path, { metadata: { name, finalizers }, spec })).toMatchObject({ status: 201 });
    await cluster.waitForAll(Pod, (pods) => pods.some(({ metadata }) => metadata.labels?.app === name));

    expect((await cluster.raw.request('DELETE', path + target)).warnings).toEqual(warnings);
    await cluster.time.advance('5s');

    expect(await cluster.raw.get(`${path}/${name}`)).toMatchObject({ status: 404 });
    const { items } = await cluster.settle(cluster.api.list(Pod, { labelSelector: `app=${name}` }));
    expect(items.map(({ metadata }) => metadata.ownerReferences ?? [])).toEqual(orphans ? [[]] : []);
  });

  it('of an Event ignores the policy: no garbage collector would remove the finalizer', async () => {
    const events = '/api/v1/namespaces/default/events';
    const event = { metadata: { name: 'e' }, involvedObject: { namespace: 'default' } };
    expect(await cluster.raw.post(events, event)).toMatchObject({ status: 201 });
    await cluster.raw.request('DELETE', `${events}/e?propagationPolicy=Foreground`);
    expect(await cluster.raw.get(`${events}/e`)).toMatchObject({ status: 404 });
  });
});

it('a deleted namespace keeps its content for five seconds, in which `kubectl delete -f` deletes the rest of a manifest', async () => {
  const bakery = { namespace: '', name: 'bakery' };
  await cluster.settle(cluster.api.create(Namespace, { metadata: { name: 'bakery' } }));
  for (const name of ['recipes', 'prices']) {
    await cluster.settle(cluster.api.create(ConfigMap, { metadata: { namespace: 'bakery', name } }));
  }

  await cluster.settle(cluster.api.delete(Namespace, bakery));
  await cluster.time.advance(4_900);
  expect(await cluster.raw.request('DELETE', '/api/v1/namespaces/bakery/configmaps/recipes')).toMatchObject({
    status: 200,
  });

  await cluster.time.advance(500);
  expect(await cluster.settle(cluster.api.get(Namespace, bakery))).toBeUndefined();
});
