import { expect, it } from '@jest/globals';
import { Deployment, Pod, StatefulSet } from '@orrery/api';
import { startCluster } from '@orrery/testing';
import { keyNamed } from './shop.fixture.ts';

/** More steps than make a circle. */
const replicas = 60;

it('takes no long rollout of the built-in controllers, pod by pod, for a circle', async () => {
  const cluster = await startCluster({ nodes: 2, patience: '30m' });
  const specOf = (app: string, image: string) => ({
    selector: { matchLabels: { app } },
    template: { metadata: { labels: { app } }, spec: { containers: [{ name: 'web', image }] } },
  });
  const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  try {
    for (const [image, count] of [
      ['web:1', replicas],
      ['web:2', replicas],
      ['web:2', 0],
    ] as const) {
      const patch = (spec: object) => ({ type: 'apply', body: { spec: { ...spec, replicas: count } } }) as const;
      await cluster.api.patch(Deployment, keyNamed('a'), patch({ ...specOf('a', image), strategy }), {
        fieldManager: 'test',
      });
      await cluster.api.patch(StatefulSet, keyNamed('b'), patch(specOf('b', image)), { fieldManager: 'test' });
      await cluster.waitForAll(
        Pod,
        (pods) => pods.length === 2 * count && pods.every(({ spec }) => spec.containers[0]?.image === image),
      );
    }
    expect(cluster.log.lines.filter(({ level }) => level === 'error')).toEqual([]);
  } finally {
    await cluster.close();
  }
}, 300_000);
