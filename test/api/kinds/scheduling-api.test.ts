import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { TestNamespace } from '../../support/test-namespace.ts';
import { type Amounts, podWith } from '../../support/test-quota.ts';

const amounts = (cpu: string, memory: string, storage: string): Amounts => ({
  ...(cpu && { cpu }),
  ...(memory && { memory }),
  ...(storage && { 'ephemeral-storage': storage }),
});

describe('the APIs of scheduling', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ nodes: 0, https: true });
  });
  afterAll(() => cluster.close());

  const limitRange = (name: string, labels: object, min = amounts('80m', '64Mi', '2Gi')) => ({
    metadata: { name, labels },
    spec: {
      limits: [
        {
          type: 'Container',
          min,
          max: amounts('800m', '768Mi', '8Gi'),
          default: amounts('800m', '768Mi', '8Gi'),
          defaultRequest: amounts('250m', '256Mi', '4Gi'),
        },
      ],
    },
  });

  it('fill in and bound the resources of pods by the LimitRange as it is at that moment', async () => {
    const namespace = await TestNamespace.create(cluster, 'limits');
    const limitRanges = new ResourceRequests(cluster, namespace.path('limitranges'));
    const pods = new ResourceRequests(cluster, namespace.path('pods'));
    const resourcesOf = async (name: string) => (await pods.get(name)).spec.containers[0].resources;
    const statusOf = async (name: string, requests: Amounts, limits: Amounts = {}) =>
      (await pods.answer('POST', '', podWith(name, requests, limits))).status;
    const excess = amounts('900m', '960Mi', '9Gi');

    const label = 'labelSelector=team=retail';
    const { metadata } = await limitRanges.list(label);
    const created = await limitRanges.create(limitRange('sizes', { team: 'retail' }));
    const [added] = await limitRanges.watchedSince(metadata.resourceVersion, 1, label);
    expect(added).toMatchObject({ type: 'ADDED', object: { metadata: { name: 'sizes' } } });
    expect((await limitRanges.get('sizes')).spec).toEqual(created.spec);

    await pods.create(podWith('unsized'));
    expect(await resourcesOf('unsized')).toEqual({
      requests: amounts('250m', '256Mi', '4Gi'),
      limits: amounts('800m', '768Mi', '8Gi'),
    });
    await pods.create(podWith('half-sized', amounts('', '96Mi', '3Gi'), amounts('450m', '', '')));
    expect(await resourcesOf('half-sized')).toEqual({
      requests: amounts('450m', '96Mi', '3Gi'),
      limits: amounts('450m', '768Mi', '8Gi'),
    });
    expect(await statusOf('too-little', amounts('25m', '32Mi', '1Gi'))).toBe(403);
    expect(await statusOf('above-max', excess, excess)).toBe(403);
    // These requests exceed the defaulted limits, which validation rejects before LimitRanger checks the maximum.
    expect(await statusOf('too-much', excess)).toBe(422);

    const smaller = amounts('20m', '16Mi', '512Mi');
    await limitRanges.update('sizes', ({ spec }) => {
      spec.limits[0].min = smaller;
    });
    expect((await limitRanges.get('sizes')).spec.limits[0].min).toEqual(smaller);
    await pods.create(podWith('less', amounts('25m', '32Mi', '1Gi')));
    expect(await statusOf('still-too-much', excess)).toBe(422);
    await limitRanges.delete('sizes');
    expect((await limitRanges.list(label)).items).toEqual([]);
    await pods.create(podWith('more', excess));
  });

  it('confine the deletion of LimitRanges by label to one namespace', async () => {
    const first = await TestNamespace.create(cluster, 'limits-first');
    const second = await TestNamespace.create(cluster, 'limits-second');
    const inFirst = new ResourceRequests(cluster, first.path('limitranges'));
    const inSecond = new ResourceRequests(cluster, second.path('limitranges'));
    const everywhere = new ResourceRequests(cluster, '/api/v1/limitranges');
    const label = 'labelSelector=policy=limits';
    for (const requests of [inFirst, inSecond]) {
      await requests.create(limitRange('sizes', { policy: 'limits' }));
    }
    expect((await everywhere.list(label)).items).toHaveLength(2);

    const min = amounts('65m', '64Mi', '2Gi');
    const patched = await inFirst.strategicPatch('sizes', {
      ...limitRange('sizes', { stage: 'trial' }, min),
    });
    expect(patched.metadata.labels.stage).toBe('trial');
    expect(patched.spec.limits[0].min).toEqual(min);
    await inFirst.deleteCollection('labelSelector=stage=trial');
    expect((await inFirst.list('labelSelector=stage=trial')).items).toEqual([]);
    expect((await everywhere.list(label)).items).toHaveLength(1);
    await inSecond.delete('sizes');
  });

  it('let a PriorityClass change its description, but not its value', async () => {
    const classes = new ResourceRequests(cluster, '/apis/scheduling.k8s.io/v1/priorityclasses');
    await classes.create({ metadata: { name: 'batch' }, value: 300 });
    await classes.create({ metadata: { name: 'interactive' }, value: 700 });
    const first = await classes.get('batch');
    const second = await classes.get('interactive');
    for (const [name, changed] of [
      ['batch', { ...first, value: 301 }],
      ['interactive', { ...second, value: 699 }],
    ]) {
      expect((await classes.answer('PUT', name, changed)).status).toBe(422);
    }
    await expect(classes.patch('batch', { value: 301 })).rejects.toThrow('422');

    expect((await classes.patch('batch', { description: 'for the retail team' })).description).toBe(
      'for the retail team',
    );
    const updated = await classes.update('interactive', (one) => {
      one.description = 'for the retail team';
    });
    expect(updated.description).toBe('for the retail team');
    const { items } = await classes.list();
    const names = items.map(({ metadata }: { metadata: { name: string } }) => metadata.name);
    expect(names).toEqual(expect.arrayContaining(['batch', 'interactive']));
    for (const name of ['batch', 'interactive']) {
      await classes.delete(name);
      expect(await classes.isGone(name)).toBe(true);
    }
  });
});
