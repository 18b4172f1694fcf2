import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Deployment, Job } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { job, type Manifest, podSpec, workload } from './workload-manifests.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ nodes: 1, time: 'virtual', skipIdle: true });
});
afterAll(() => cluster.close());

const named = <T>(manifest: Manifest, name: string) => ({ ...manifest, metadata: { namespace: 'default', name } }) as T;
const rollout = (container: object) => workload('Deployment', { progressDeadlineSeconds: 20 }, podSpec(container));

it('names an advance only for the deadlines that it ran out, and not beside another cause', async () => {
  const slowProbe = { readinessProbe: { exec: { command: ['true'] }, initialDelaySeconds: 900 } };
  await cluster.api.create(Job, named<Job>(job('sleep 999', { activeDeadlineSeconds: 2 }), 'early'));
  await cluster.api.create(Job, named<Job>(job('sleep 999', { activeDeadlineSeconds: 20 }), 'late'));
  await cluster.api.create(Deployment, named<Deployment>(rollout(slowProbe), 'slow'));
  await cluster.api.create(Deployment, named<Deployment>(rollout({ command: ['false'] }), 'crashing'));
  await cluster.time.advance('8s');

  await cluster.clock.advance('30s');

  const { problems } = await cluster.problems();
  const remarks = problems.map(({ diagnosis }) => [
    diagnosis.object.name,
    /; (the \w+ ran out.*)/.exec(diagnosis.sentence)?.[1],
  ]);
  expect(Object.fromEntries(remarks)).toStrictEqual({
    early: undefined,
    late: 'the activeDeadlineSeconds ran out during an advance of the clock by 30s.',
    slow: 'the progressDeadlineSeconds ran out during an advance of the clock by 30s.',
    crashing: undefined,
  });
});
