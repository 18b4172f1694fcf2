import { expect } from '@jest/globals';
import { DaemonSet, Deployment, Job, Namespace, Pod, ReplicaSet, StatefulSet } from '@orrery/api/objects';
import type { Cases } from '../case-cluster.ts';
import { job, pod, workload } from './manifests.ts';

export const workloads: Cases = {
  async 'a Deployment rolls out a new image, and its deletion takes its pods along'(namespace) {
    const { api } = namespace.cluster;
    await namespace.create(workload('Deployment', 'web', { replicas: 2 }));
    await namespace.until(Deployment, 'web', ({ status }) => status.availableReplicas === 2);
    const body = { spec: { template: { spec: { containers: [{ name: 'main', image: 'app:2' }] } } } };
    await api.patch(Deployment, namespace.key('web'), { type: 'strategic', body });
    await namespace.untilAll(
      Pod,
      (all) =>
        String(
          all.map(({ status }) => status.containerStatuses?.[0]?.ready && status.containerStatuses[0].image.slice(-5)),
        ) === 'app:2,app:2',
    );
    const sets = await namespace.untilAll(ReplicaSet, (all) => all.some(({ status }) => status.replicas === 0));
    expect(sets.map(({ spec }) => spec.replicas).sort()).toEqual([0, 2]);
    await api.delete(Deployment, namespace.key('web'), { propagationPolicy: 'Foreground' });
    await namespace.untilAll(Deployment, (all) => all.length === 0);
    expect((await api.list(Pod, { namespace: namespace.name })).items).toEqual([]);
  },

  async 'a DaemonSet has a pod on each node, and a StatefulSet numbered ones'(namespace) {
    await namespace.create(workload('DaemonSet', 'agent'), workload('StatefulSet', 'db', { replicas: 2 }));
    await namespace.until(DaemonSet, 'agent', ({ status }) => status.numberReady === 2);
    await namespace.until(StatefulSet, 'db', ({ status }) => status.readyReplicas === 2);
    const pods = await namespace.untilAll(Pod, (all) => all.length === 4);
    const places = pods.map(({ metadata: { name }, spec }) => (name.startsWith('db') ? name : spec.nodeName));
    expect(places.sort()).toEqual(['db-0', 'db-1', 'node-1', 'node-2']);
  },

  async 'an indexed Job records which indexes have failed'(namespace) {
    const indexed = job('shards', 'test $JOB_COMPLETION_INDEX != 1');
    const counts = { completionMode: 'Indexed', completions: 3, parallelism: 3, backoffLimitPerIndex: 0 };
    await namespace.create({ ...indexed, spec: { template: indexed.spec.template, ...counts } });
    const { status } = await namespace.until(Job, 'shards', ({ status }) =>
      status.conditions?.some(({ type }) => type === 'Failed'),
    );
    expect(status).toMatchObject({ completedIndexes: '0,2', failedIndexes: '1' });
  },

  async 'a pod that fits no node stays pending, with the reason'(namespace) {
    await namespace.create(pod('huge', { resources: { requests: { cpu: '9' } } }));
    expect((await namespace.event('huge', 'FailedScheduling')).message).toContain('0/2 nodes are available');
  },

  async 'a deleted namespace goes with its pods'(namespace) {
    await namespace.create(pod('tenant'));
    await namespace.ready('tenant');
    await namespace.cluster.api.delete(Namespace, { namespace: '', name: namespace.name });
    await namespace.cluster.watch(Namespace, undefined, (all) =>
      all.every(({ metadata }) => metadata.name !== namespace.name),
    );
    expect(await namespace.cluster.api.get(Pod, namespace.key('tenant'))).toBeUndefined();
  },
};
