import { expect, it } from '@jest/globals';
import { closingAfterEach } from '../support/closing-after-each.ts';
import { NodePods, startNode } from './node-pods.fixture.ts';

const closing = closingAfterEach();
const sleeping = (name: string, seconds: number) => ({ name, image: 'app', command: ['sleep', `${seconds}`] });
const completed = { restartCount: 0, state: { terminated: { exitCode: 0 } } };
const lost = { restartCount: 0, state: { terminated: { exitCode: 137, reason: 'ContainerStatusUnknown' } } };

it.each([
  ['its runtime', ['container-runtime-node-1'], 'Succeeded', completed],
  ['its whole node', ['container-runtime-node-1', 'kubelet-node-1'], 'Failed', lost],
])('a container that must not restart runs once across a crash of %s', async (_, units, phase, interrupted) => {
  const cluster = await closing(startNode());
  const pods = new NodePods(cluster);
  const spec = { initContainers: [sleeping('init', 1)], containers: [sleeping('done', 1), sleeping('long', 50)] };
  await pods.create('never', {}, { ...spec, restartPolicy: 'Never' });
  await pods.create('on-failure', {}, { ...spec, restartPolicy: 'OnFailure' });
  await cluster.time.advance('30s');
  for (const unit of units) await cluster.crash(unit);
  for (const unit of units) await cluster.start(unit);
  expect(await pods.statusAfter('30s', 'never')).toMatchObject({
    phase,
    initContainerStatuses: [completed],
    containerStatuses: [completed, interrupted],
  });
  expect(await pods.statusAfter('30s', 'on-failure')).toMatchObject({
    phase: 'Succeeded',
    containerStatuses: [completed, { ...completed, restartCount: 1 }],
  });
});
