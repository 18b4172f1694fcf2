import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';

const pods = '/api/v1/namespaces/default/pods';
const budgets = '/apis/policy/v1/namespaces/default/poddisruptionbudgets';
const flocks = '/apis/example.org/v1/namespaces/default/flocks';
const containers = [{ name: 'c', image: 'orrery.local/hello:1' }];

describe('a disruption budget over the pods of a kind that is not built in', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster();
    const version = {
      name: 'v1',
      served: true,
      storage: true,
      schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      subresources: { scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' } },
    };
    await cluster.raw.post('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name: 'flocks.example.org' },
      spec: {
        group: 'example.org',
        scope: 'Namespaced',
        names: { kind: 'Flock', plural: 'flocks' },
        versions: [version],
      },
    });
    await cluster.time.advance('2s');
  });
  afterAll(() => cluster.close());

  async function givenFlock(name: string): Promise<void> {
    const type = { apiVersion: 'example.org/v1', kind: 'Flock' };
    const { body } = await cluster.raw.post(flocks, { ...type, metadata: { name }, spec: { replicas: 3 } });
    const ownerReferences = [{ ...type, name, uid: body.metadata.uid, controller: true }];
    for (const number of [1, 2, 3]) {
      const metadata = { name: `${name}-${number}`, labels: { app: name }, ownerReferences };
      await cluster.raw.post(pods, { metadata, spec: { containers } });
    }
  }
  const givenBudget = (name: string, spec: object) =>
    cluster.raw.post(budgets, { metadata: { name }, spec: { selector: { matchLabels: { app: name } }, ...spec } });
  async function statusAfter(time: string, name: string) {
    await cluster.time.advance(time);
    return (await cluster.raw.get(`${budgets}/${name}`)).body.status;
  }
  const evict = async (name: string) => {
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
    return (await cluster.raw.post(`${pods}/${name}/eviction`, eviction)).status;
  };

  it('allows the evictions that maxUnavailable leaves of its scale', async () => {
    await givenFlock('geese');
    await givenBudget('geese', { maxUnavailable: 1 });
    expect(await statusAfter('5s', 'geese')).toMatchObject({ expectedPods: 3, disruptionsAllowed: 1 });
    expect([await evict('geese-1'), await evict('geese-2')]).toEqual([201, 429]);
  });

  it('follows a change of the scale that changes no pod', async () => {
    await givenFlock('ducks');
    await givenBudget('ducks', { minAvailable: '50%' });
    expect(await statusAfter('5s', 'ducks')).toMatchObject({ expectedPods: 3, desiredHealthy: 2 });
    await cluster.raw.request(
      'PATCH',
      `${flocks}/ducks`,
      { spec: { replicas: 6 } },
      { contentType: 'application/merge-patch+json' },
    );
    expect(await statusAfter('31s', 'ducks')).toMatchObject({ expectedPods: 6, disruptionsAllowed: 0 });
  });

  it('reports a kind without a scale', async () => {
    const template = { metadata: { labels: { app: 'nap' } }, spec: { containers, restartPolicy: 'Never' } };
    await cluster.raw.post('/apis/batch/v1/namespaces/default/jobs', { metadata: { name: 'nap' }, spec: { template } });
    await givenBudget('nap', { maxUnavailable: 1 });
    expect((await statusAfter('5s', 'nap')).conditions).toMatchObject([
      { reason: 'SyncFailed', message: 'jobs.batch does not implement the scale subresource' },
    ]);
  });
});
