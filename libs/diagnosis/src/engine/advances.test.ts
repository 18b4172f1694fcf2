import { describe, expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api/objects';
import type { Operation } from '@orrery/history';
import { formatTime } from '@orrery/runtime';
import { diagnoseCluster } from '../evidence/diagnose-cluster.ts';

const ms = (seconds: number) => 1_800_000_000_000 + seconds * 1_000;
const at = (seconds: number) => formatTime(ms(seconds));
const metadata = { namespace: 'shop', name: 'report', uid: 'u', creationTimestamp: at(0) };

function operation(id: string, kind: Operation['kind'], from: number, to: number): Operation {
  const [start, end] = [from, to].map((seconds) => ({ revision: Number(id), timeMs: ms(seconds) }));
  return { id, kind, user: 'ann', subject: '3h', start, end } as Operation;
}

const node = (runtime: string) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name: 'node-1' },
  status: { nodeInfo: { containerRuntimeVersion: `${runtime}://1` }, conditions: [{ type: 'Ready', status: 'True' }] },
});
// Each deadline is at 600 s.
const job = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata,
  spec: { activeDeadlineSeconds: 600 },
  status: { startTime: at(0), conditions: [{ type: 'Failed', status: 'True', reason: 'DeadlineExceeded' }] },
};
const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata,
  spec: { activeDeadlineSeconds: 600, containers: [] },
  status: { startTime: at(0), phase: 'Failed', reason: 'DeadlineExceeded' },
};
const timedOut = { type: 'Progressing', reason: 'ProgressDeadlineExceeded', lastTransitionTime: at(601) };
const deployment = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata,
  spec: {},
  status: { conditions: [timedOut] },
};
const cronJob = {
  apiVersion: 'batch/v1',
  kind: 'CronJob',
  metadata: { ...metadata, creationTimestamp: at(-1) },
  spec: { schedule: '0 0-23 * * *', timeZone: 'UTC', startingDeadlineSeconds: 600 },
};
const missed = {
  apiVersion: 'v1',
  kind: 'Event',
  metadata,
  reason: 'MissSchedule',
  lastTimestamp: at(700),
  involvedObject: { kind: 'CronJob', ...metadata },
};

async function sentences(objects: object[], operations: Operation[], runtime = 'orrery'): Promise<string[]> {
  const all = [...objects, node(runtime)] as ApiObject[];
  const cluster = await diagnoseCluster({ objects: all, operations, nowMs: ms(2_000), isListed: () => false });
  return (await cluster.problems()).map(({ diagnosis }) => diagnosis.sentence);
}

describe.each<[string, string, object[]]>([
  ['Job', 'activeDeadlineSeconds', [job]],
  ['pod', 'activeDeadlineSeconds', [pod]],
  ['Deployment', 'progressDeadlineSeconds', [deployment]],
  ['CronJob', 'startingDeadlineSeconds', [cronJob, missed]],
])("a %s's %s", (_, field, objects) => {
  it('is said to have run out during an advance', async () => {
    expect(await sentences(objects, [operation('1', 'advance', 5, 600)])).toEqual([
      expect.stringContaining(`; the ${field} ran out during an advance of the clock by 3h`),
    ]);
  });

  it.each([
    ['began after it', [operation('1', 'advance', 600, 1_900)]],
    ['ended before it', [operation('1', 'advance', 5, 599)]],
    ['a restore has undone', [operation('1', 'advance', 5, 1_900), operation('2', 'restore', 1_900, 4)]],
  ])('is not blamed on an advance that %s', async (_, operations) => {
    expect(await sentences(objects, operations)).toEqual([expect.not.stringContaining('advance')]);
  });
});

it.each([
  ['a real Job', job, 'orrery', true],
  ['a simulated Job', job, 'orrery-simulated', false],
  ['a real Deployment, for which no advance waits', deployment, 'orrery', false],
])('names --wait-for-jobs only where it helps: %s', async (_, object, runtime, isNamed) => {
  const [sentence] = await sentences([object], [operation('1', 'advance', 5, 900)], runtime);
  expect(sentence?.includes('"orrery time advance --wait-for-jobs"')).toBe(isNamed);
});
