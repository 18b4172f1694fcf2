import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startQuietCluster();
});
afterAll(() => cluster.close());

const on = (operator: string, ...values: number[]) => ({
  restartPolicy: 'Never',
  restartPolicyRules: [{ action: 'Restart', exitCodes: { operator, values } }],
});

it.each<[string, 'main' | 'init', string, object, number, string]>([
  ['a rule that names the code', 'main', 'Never', on('In', 42), 42, 'Running'],
  ['a rule that names another', 'main', 'Always', on('In', 42), 1, 'Failed'],
  ['a rule for all other codes', 'main', 'Never', on('NotIn', 42), 0, 'Running'],
  ['its own OnFailure', 'main', 'Never', { restartPolicy: 'OnFailure' }, 1, 'Running'],
  ['its own Always', 'main', 'Never', { restartPolicy: 'Always' }, 0, 'Running'],
  ['its own Never', 'main', 'Always', { restartPolicy: 'Never' }, 0, 'Succeeded'],
  ['its own Never', 'init', 'Always', { restartPolicy: 'Never' }, 1, 'Failed'],
  ['a rule that names the code', 'init', 'Never', on('In', 42), 42, 'Pending'],
])('%s decides for a %s container, not the pod with %s', async (_, kind, restartPolicy, own, code, phase) => {
  const tested = { name: 'tested', image: 'hello:1', ...own };
  const annotations = {
    'simulation.orrery.dev/tested.exit-after': '1s',
    'simulation.orrery.dev/tested.exit-code': `${code}`,
  };
  const containers =
    kind === 'main'
      ? { containers: [tested] }
      : { initContainers: [tested], containers: [{ name: 'web', image: 'hello:1' }] };
  const draft = {
    metadata: { namespace: 'default', generateName: 'rule-', annotations },
    spec: { restartPolicy, ...containers },
  };
  const { name } = (await cluster.settle(cluster.api.create(Pod, draft))).metadata;
  await cluster.time.advance('8s');
  const status = (await cluster.api.get(Pod, { namespace: 'default', name }))?.status;
  const [container] = status?.initContainerStatuses ?? status?.containerStatuses ?? [];
  const goesOn = phase === 'Running' || phase === 'Pending';
  expect([status?.phase, container?.restartCount]).toEqual([phase, goesOn ? 1 : 0]);
});
