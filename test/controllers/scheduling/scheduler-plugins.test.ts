import { afterAll, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api';
import { type Plugin, type PodOpinion, schedulerService } from '@orrery/scheduler';
import { type RunningService, startService } from '@orrery/service';
import { startCluster, type TestCluster } from '@orrery/testing';

const schedulerName = 'with-plugin';
let cluster: TestCluster;
let scheduler: RunningService;
let steps: string[];
/** What the plugin does with the next pod beside noting its steps. */
let behaviour: PodOpinion;

const plugin: Plugin = {
  name: 'Steps',
  wakeOn: [],
  preEnqueue: ({ metadata }) => (metadata.labels?.hold ? 'it is held' : undefined),
  consider: ({ pod }) => {
    const { name } = pod.metadata;
    return {
      reserve: (node) => {
        steps.push(`reserve ${name}`);
        behaviour.reserve?.(node);
      },
      unreserve: () => steps.push(`unreserve ${name}`),
      permit: async (node, signal) => {
        steps.push(`permit ${name}`);
        return behaviour.permit?.(node, signal);
      },
      preBind: async (node, signal) => {
        steps.push(`preBind ${name}`);
        await behaviour.preBind?.(node, signal);
      },
    };
  },
};

beforeAll(async () => {
  cluster = await startCluster({ time: 'real' });
  const context = { ...(await cluster.connect('scheduler')), instance: 'scheduler-2' };
  // It gets a Lease of its own, beside the cluster's scheduler.
  const config = { leaderElect: true, schedulerName, plugins: { Steps: () => plugin } };
  scheduler = await startService(schedulerService, config, context, { processId: process.pid, version: 'test' });
});
afterAll(async () => {
  await scheduler.stop();
  await cluster.close();
});
beforeEach(() => {
  steps = [];
  behaviour = {};
});

const create = (name: string, labels: Record<string, string> = {}, requests = {}, priorityClassName?: string) =>
  cluster.api.create(Pod, {
    metadata: { name, namespace: priorityClassName ? 'kube-system' : 'default', labels },
    spec: {
      schedulerName,
      priorityClassName,
      containers: [{ name: 'main', image: 'hello:1', resources: { requests } }],
    },
  });
const until = (name: string, condition: (pod: Pod) => boolean, namespace = 'default') =>
  cluster.waitFor(Pod, { namespace, name }, (pod) => pod !== undefined && condition(pod));
const conditionOf = ({ status }: Pod) => status.conditions?.find(({ type }) => type === 'PodScheduled');

it('asks a plugin at each step on the way to the node', async () => {
  await create('a');
  await until('a', ({ spec }) => spec.nodeName !== undefined);
  expect(steps).toEqual(['reserve a', 'permit a', 'preBind a']);
});

it('gives back what was reserved when a plugin does not permit the pod, and says why', async () => {
  behaviour = { permit: async () => 'node(s) need a signature' };
  await create('b');
  const pod = await until('b', (found) => conditionOf(found)?.status === 'False');
  expect(steps).toEqual(['reserve b', 'permit b', 'unreserve b']);
  expect(pod && conditionOf(pod)).toMatchObject({
    reason: 'Unschedulable',
    message: '0/1 nodes are available: 1 node(s) need a signature.',
  });
});

it('tries again after an error', async () => {
  let failures = 0;
  behaviour = {
    preBind: async () => {
      failures += 1;
      if (failures === 1) throw new Error('the volume is busy');
    },
  };
  await create('c');
  const failed = await until('c', (pod) => conditionOf(pod)?.reason === 'SchedulerError');
  expect(failed && conditionOf(failed)?.message).toBe('running PreBind plugin "Steps": the volume is busy');
  await until('c', ({ spec }) => spec.nodeName !== undefined);
  expect(steps).toEqual(['reserve c', 'permit c', 'preBind c', 'unreserve c', 'reserve c', 'permit c', 'preBind c']);
});

it('schedules others while a pod waits for its permission, and forgets it when it is deleted', async () => {
  const { promise: asked, resolve: tellAsked } = Promise.withResolvers<void>();
  behaviour = {
    permit: (_, signal) => {
      tellAsked();
      return new Promise((resolve) => signal.addEventListener('abort', () => resolve('it has waited in vain')));
    },
  };
  await create('waiting');
  await asked;
  await until('waiting', ({ status }) => status.nominatedNodeName !== undefined);
  behaviour = {};
  await create('d');
  await until('d', ({ spec }) => spec.nodeName !== undefined);
  await cluster.api.delete(Pod, { namespace: 'default', name: 'waiting' });
  // When the scheduler has seen this one, it knows of the deletion too.
  await create('later');
  await until('later', ({ spec }) => spec.nodeName !== undefined);
  expect(steps).toContain('unreserve waiting');
});

it('takes a waiting pod back, rather than delete it, where one of higher priority needs the room', async () => {
  const { promise: asked, resolve: tellAsked } = Promise.withResolvers<void>();
  behaviour = {
    permit: () => {
      tellAsked();
      return new Promise(() => undefined);
    },
  };
  await create('modest', {}, { cpu: '5' });
  await asked;
  behaviour = {};
  await create('urgent', {}, { cpu: '6' }, 'system-cluster-critical');
  await until('urgent', ({ spec }) => spec.nodeName !== undefined, 'kube-system');
  const modest = await until('modest', (pod) => conditionOf(pod)?.reason === 'Unschedulable');
  expect(modest?.metadata.deletionTimestamp).toBeUndefined();
  expect(steps).toContain('unreserve modest');
});

it('does not try a pod that a plugin holds back', async () => {
  await create('held', { hold: 'yes' });
  await create('e');
  await until('e', ({ spec }) => spec.nodeName !== undefined);
  expect(steps).not.toContain('reserve held');
});
