/** @ordered */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Pod, StatefulSet } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { named } from './devices.fixture.ts';
import { restartWith } from './restart-with.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startQuietCluster({ version: '1.38' });
  await cluster.simulate({ match: { image: 'broken:1' }, ready: false });
});
afterAll(() => cluster.close());

/** Applies a set of three replicas, and returns its state a minute later. */
async function rollOut(name: string, image: string, more: object = {}) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image }] } };
  const spec = {
    replicas: 3,
    selector: { matchLabels: labels },
    template,
    updateStrategy: { type: 'Recreate' },
    ...more,
  };
  await cluster.apply([{ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: named(name), spec }]);
  await cluster.time.advance('1m');
  const { items } = await cluster.settle(cluster.api.list(Pod, { labelSelector: `app=${name}` }));
  const status = (await cluster.settle(cluster.api.get(StatefulSet, named(name))))?.status;
  return {
    images: items.map((pod) => pod.spec.containers[0]?.image),
    progress: status?.conditions?.map((one) => `${one.type}=${one.status} ${one.reason}`).join(),
    isCurrent: status?.currentRevision === status?.updateRevision,
  };
}

const setFinalizers = (name: string, finalizers: string[]) =>
  cluster.settle(cluster.api.patch(Pod, named(name), { type: 'merge', body: { metadata: { finalizers } } }));
const inProgress = { progress: 'Progressing=True RecreateInProgress', isCurrent: false };
const completed = { progress: 'Progressing=False RecreateCompleted', isCurrent: true };

it.each([
  ['OrderedReady', 1],
  ['Parallel', 3],
])(
  'Recreate waits until all old pods are gone, and replaces a broken revision: %s',
  async (podManagementPolicy, started) => {
    const name = podManagementPolicy.toLowerCase();
    const to = (image: string) => rollOut(name, image, { podManagementPolicy });
    expect(await to('web:1')).toEqual({ images: Array(3).fill('web:1'), isCurrent: true });
    await setFinalizers(`${name}-1`, ['example.com/hold']);
    expect(await to('broken:1')).toEqual({ images: ['web:1'], ...inProgress });
    await setFinalizers(`${name}-1`, []);
    expect(await to('broken:1')).toEqual({ images: Array(started).fill('broken:1'), ...inProgress });
    expect(await to('web:2')).toEqual({ images: Array(3).fill('web:2'), ...completed });
  },
);

it('a change of strategy removes the condition of an unfinished update', async () => {
  await rollOut('changed', 'web:1');
  expect(await rollOut('changed', 'broken:1')).toMatchObject(inProgress);
  expect((await rollOut('changed', 'broken:1', { updateStrategy: { type: 'OnDelete' } })).progress).toBeUndefined();
});

it('a controller with the gate off leaves the pods alone', async () => {
  await rollOut('gated', 'web:1');
  await restartWith(cluster, 'controller-manager-1', { featureGates: { StatefulSetRecreateStrategy: false } });
  expect(await rollOut('gated', 'web:2')).toMatchObject({ images: Array(3).fill('web:1'), isCurrent: false });
});

it('a set with OnDelete takes its new revision as current once all its pods are replaced', async () => {
  const onDelete = { updateStrategy: { type: 'OnDelete' } };
  const isComplete = async () => {
    await rollOut('manual', 'web:2', onDelete);
    const status = (await cluster.settle(cluster.api.get(StatefulSet, named('manual'))))?.status;
    return status?.currentRevision === status?.updateRevision;
  };
  await rollOut('manual', 'web:1', onDelete);
  expect(await isComplete()).toBe(false);
  for (const at of [0, 1, 2]) await cluster.settle(cluster.api.delete(Pod, named(`manual-${at}`)));
  expect(await isComplete()).toBe(true);
});
