import { expect, it } from '@jest/globals';
import type { Pod, ReplicaSet } from '@orrery/api/objects';
import * as fc from 'fast-check';
import { countReplicas } from './replica-set-status.ts';
import { ReplicaTally } from './replica-tally.ts';

const replicaSet = {
  metadata: { uid: 'own' },
  spec: { selector: { matchLabels: { app: 'web' } }, template: { metadata: { labels: { app: 'web', tier: 'a' } } } },
} as unknown as ReplicaSet;

function pod({
  owner = 'own',
  labels = { app: 'web' } as object,
  phase = 'Running',
  ready = 'True',
  isDeleted = false,
}): Pod {
  return {
    metadata: {
      labels,
      ownerReferences: [{ uid: owner, controller: true }],
      ...(isDeleted && { deletionTimestamp: 'now' }),
    },
    status: { phase, conditions: [{ type: 'Ready', status: ready }] },
  } as unknown as Pod;
}

it('has the counts of a walk through the pods after any changes, and none while a pod is to be released', async () => {
  const pods = fc
    .record({
      owner: fc.constantFrom('own', 'own', 'other'),
      labels: fc.constantFrom<object>(
        { app: 'web' },
        { app: 'web', tier: 'a' },
        { tier: 'a', app: 'web' },
        { app: 'db' },
      ),
      phase: fc.constantFrom('Pending', 'Running', 'Failed'),
      ready: fc.constantFrom('True', 'False'),
      isDeleted: fc.boolean(),
    })
    .map(pod);
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(4), fc.option(pods, { nil: undefined })), { size: 'medium' }), (changes) => {
      const [tally, current] = [new ReplicaTally(), [] as (Pod | undefined)[]];
      for (const [at, next] of changes) {
        tally.change(current[at], next);
        current[at] = next;
        const owned = current.filter((one): one is Pod => one?.metadata.ownerReferences?.[0]?.uid === 'own');
        const isCounted = owned.length > 0 && owned.every(({ metadata }) => metadata.labels?.app === 'web');
        expect(tally.countsOf(replicaSet)).toEqual(isCounted ? countReplicas(replicaSet, owned, 0) : undefined);
      }
    }),
    { seed: 1 },
  );
});

it('has no counts where availability depends on the time', () => {
  const tally = new ReplicaTally();
  tally.change(undefined, pod({}));
  expect(tally.countsOf({ ...replicaSet, spec: { ...replicaSet.spec, minReadySeconds: 5 } })).toBeUndefined();
});

it('gives up on an owner with many sets of labels, until all its pods are gone', () => {
  const tally = new ReplicaTally();
  const pods = Array.from({ length: 20 }, (_, index) => pod({ labels: { app: 'web', index: `${index}` } }));
  for (const one of pods) tally.change(undefined, one);
  for (const one of pods) {
    expect(tally.countsOf(replicaSet)).toBeUndefined();
    tally.change(one, undefined);
  }
  tally.change(undefined, pod({}));
  expect(tally.countsOf(replicaSet)).toMatchObject({ active: 1, ready: 1 });
});
