import { expect, it } from '@jest/globals';
import { type ApiObject, Pod } from '@orrery/api/objects';
import type { Operation } from '@orrery/history';
import { formatTime } from '@orrery/runtime';
import { diagnoseCluster } from '../../evidence/diagnose-cluster.ts';
import { objectId } from '../../model/object-id.ts';

const nowMs = 1_800_000_000_000;
const ago = (seconds: number) => formatTime(nowMs - seconds * 1_000);
const moment = { revision: 5, timeMs: nowMs - 1_800_000 };
const restore: Operation = { id: '1', kind: 'restore', user: 'ann', subject: 'seeded', start: moment, end: moment };
const unrecorded = { exitCode: 137, reason: 'ContainerStatusUnknown' };
const lost = 'the runtime lost container redis, as it does when a node restarts.';

async function explain(upSeconds: number, terminated: object, operations: Operation[]) {
  const state = { running: { startedAt: ago(upSeconds) } };
  const pod: object = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'shop', name: 'redis', uid: 'u' },
    spec: { nodeName: 'node-1', containers: [{ name: 'redis' }] },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'True' }],
      containerStatuses: [{ name: 'redis', ready: true, restartCount: 1, state, lastState: { terminated } }],
    },
  };
  const cluster = await diagnoseCluster({ objects: [pod as ApiObject], operations, nowMs, isListed: () => false });
  return cluster.explain(objectId(Pod, 'shop', 'redis'));
}

it('says that a restore replaced the container of a healthy pod', async () => {
  expect(await explain(1_798, unrecorded, [restore])).toMatchObject({
    health: 'healthy',
    sentence: 'Pod redis is running and ready.',
    notes: [expect.stringContaining('has a new container redis since the restore of seeded')],
    evidence: [],
  });
});

it.each([
  ['without a restore, and gives no time', 1_798, unrecorded, [], lost],
  ['long after a restore', 60, unrecorded, [restore], lost],
  ['long before a restore', 9_000, unrecorded, [restore], lost],
  [
    'in a reboot just after a restore',
    1_790,
    { reason: 'Unknown', finishedAt: ago(1_795) },
    [restore],
    `29m ago, ${lost}`,
  ],
])('reports a container that was lost %s', async (_, upSeconds, run, operations, text) => {
  const { sentence } = await explain(upSeconds, run, operations);
  expect(sentence).toBe(`Pod redis is running, and has restarted once: ${text}`);
});
