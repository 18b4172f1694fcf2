import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { type ApiObject, DaemonSet, Deployment, Pod, StatefulSet } from '@orrery/api/objects';
import { ClusterView, type DiagnosedCluster, diagnoseCluster, findProblems, idOf, objectId } from '@orrery/diagnosis';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';
import { workloadCases } from './workload-cases.ts';
import { cronJob, job, manifest, pod, podSpec, script, workload } from './workload-manifests.ts';

let cluster: TestCluster;

async function diagnosed(stoppedServices: string[] = [], laterMs = 0): Promise<DiagnosedCluster> {
  return diagnoseCluster({
    history: await cluster.recording(),
    nowMs: cluster.clock.now() + laterMs,
    stoppedServices,
    logs: async ({ namespace, pod: name, ...options }) =>
      (await cluster.logs({ namespace, name }, options)).split('\n'),
  });
}

const containing = (text: string) => new RegExp(text.replace(/[().]/g, '\\$&').replaceAll('*', '.*'));

describe('pods and workloads', () => {
  let found: DiagnosedCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster({ nodes: 2 });
    for (const [namespace, , , ...objects] of workloadCases) {
      await cluster.apply(manifest('v1 Namespace', namespace));
      for (const object of objects) {
        await cluster.clock.advance(100);
        await cluster.apply(object, { namespace });
      }
    }
    await cluster.clock.advance('5m10s');
    found = await diagnosed();
  }, 120_000);
  afterAll(() => cluster.close());

  it('survives the loss or corruption of any field [long]', () => {
    const objects = [...found.view.all()].filter(({ metadata }) => metadata.namespace);
    const junk = [undefined, null, 'x', 7, [], [null], {}];
    for (const [offset, value] of junk.entries()) {
      let count = offset;
      const damaged = objects.map((one) =>
        JSON.parse(JSON.stringify(one), (_, field) => (count++ % 23 === 0 ? value : field)),
      );
      expect(findProblems(new ClusterView({ objects: damaged, nowMs: found.view.nowMs })).length).toBeGreaterThan(10);
    }
  });

  it.each(workloadCases.map(([namespace, health, text, ...objects]) => ({ namespace, health, text, objects })))(
    '$namespace: $text',
    async ({ namespace, health, text, objects }) => {
      const diagnosis = await found.explain({ ...idOf(objects.at(-1) as ApiObject), namespace });
      expect(diagnosis.sentence).toMatch(containing(text));
      expect(diagnosis.health).toBe(health);
      expect(await found.problems({ namespace, limit: 0 })).toHaveLength(health === 'problem' ? 1 : 0);
    },
  );
});

describe('as a cluster changes', () => {
  const key = { namespace: 'default', name: 'shop' };
  const after = async (duration: string, stopped?: string[]) => {
    await cluster.clock.advance(duration);
    return (await (await diagnosed(stopped)).problems()).map(({ diagnosis }) => diagnosis.sentence);
  };
  const only = (text: string) => [expect.stringMatching(containing(text))];
  const node = (name: string, spec: object) => manifest('v1 Node', name, { spec });
  beforeEach(async () => {
    cluster = await startQuietCluster({ nodes: 2 });
  });
  afterEach(() => cluster.close());

  it('finds no problem at any revision of healthy starts, rollouts and deletions', async () => {
    const specOf = (image: string) =>
      podSpec(
        { image, readinessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: 5 } },
        {
          initContainers: [
            { name: 'prepare', image, ...script('sleep 2') },
            { name: 'proxy', image, restartPolicy: 'Always' },
          ],
        },
      );
    await cluster.apply([job('sleep 3'), cronJob('true', { schedule: '* * * * *' })]);
    for (const image of ['shop:1', 'shop:2']) {
      await cluster.apply(
        (['Deployment', 'StatefulSet', 'DaemonSet'] as const).map((kind) => workload(kind, {}, specOf(image))),
      );
      await cluster.clock.advance('40s');
    }
    await cluster.api.delete(Deployment, key);
    await cluster.clock.advance('5s');

    const objects = new Map<string, ApiObject>();
    const alarms = new Set<string>();
    const changes = await (await cluster.recording()).changes({ limit: 5_000 });
    for (const { type, object, namespace, timeMs } of changes) {
      const parsed: ApiObject = JSON.parse(new TextDecoder().decode(object));
      if (type === 'DELETED') objects.delete(parsed.metadata.uid);
      else objects.set(parsed.metadata.uid, parsed);
      if (namespace !== 'default') continue;
      const view = new ClusterView({ objects: objects.values(), nowMs: timeMs });
      for (const { diagnosis } of findProblems(view, ({ metadata }) => metadata.name.startsWith('shop')))
        alarms.add(diagnosis.sentence);
    }
    expect(changes.filter(({ resource }) => resource === 'pods').length).toBeGreaterThan(50);
    expect([...alarms]).toEqual([]);
  });

  it('explains a stuck rollout by its new pod, and forgets it after a rollback', async () => {
    await cluster.apply(workload('Deployment', { replicas: 3 }));
    expect(await after('5s')).toEqual([]);
    await cluster.apply(workload('Deployment', { replicas: 3 }, podSpec({ image: 'does-not-exist:2' })));
    expect(await after('5s')).toEqual(
      only('Deployment shop has not finished its rollout*cannot pull image does-not-exist:2'),
    );
    await cluster.apply(workload('Deployment', { replicas: 3 }));
    expect(await after('5s')).toEqual([]);
  });

  it('says that a repaired StatefulSet still waits for its broken pod [long]', async () => {
    await cluster.apply(workload('StatefulSet', {}, podSpec({ image: 'does-not-exist:2' })));
    await cluster.clock.advance('5s');
    await cluster.apply(workload('StatefulSet'));
    await cluster.clock.advance('5s');
    const { sentence } = await (await diagnosed()).explain(objectId(StatefulSet, 'default', 'shop'));
    expect(sentence).toContain('Pod shop-0 keeps an older template');
  });

  it('stops blaming a quota that was raised and a ConfigMap that was created, before the next retry [long]', async () => {
    const quota = (pods: string) => manifest('v1 ResourceQuota', 'budget', { spec: { hard: { pods } } });
    await cluster.apply([pod({ envFrom: [{ configMapRef: { name: 'prices' } }] }), quota('1')]);
    await cluster.clock.advance('1s');
    await cluster.apply(workload('Deployment'));
    expect(await after('100s')).toHaveLength(2);
    await cluster.apply([manifest('v1 ConfigMap', 'prices'), quota('2')]);
    expect(await after('1ms')).toEqual([]);
  });

  it('names the rule behind an OOM kill while the pod runs again, and lists it for ten minutes [long]', async () => {
    await cluster.apply(pod());
    await cluster.clock.advance('5s');
    await cluster.simulate({ match: { name: 'shop' }, oomKilled: true, crashes: 1 });
    expect(await after('1m')).toEqual(only('restarted once*OOMKilled*because SimulatedPodRule * sets oomKilled: true'));
    const later = await diagnosed([], 600_000);
    expect(await later.problems({ namespace: 'default' })).toEqual([]);
    expect((await later.explain(objectId(Pod, 'default', 'shop'))).sentence).toContain('OOMKilled');
  });

  it('names a failing liveness probe in every phase of the loop [long]', async () => {
    await cluster.apply(pod({ livenessProbe: { exec: { command: ['false'] }, periodSeconds: 5 } }));
    for (const wait of ['20s', '7s', '13s', '31s']) expect(await after(wait)).toEqual(only('liveness probe'));
  });

  it('names the fault that kills a container [long]', async () => {
    await cluster.apply(pod());
    await cluster.clock.advance('5s');
    await cluster.chaos.inject({ kind: 'crash-loop', pod: 'shop', container: 'app' });
    expect(await after('20s')).toEqual(only('code 137*injected the fault "crash-loop'));
  });

  it('says who preempted a pod that is gone [long]', async () => {
    const large = (spec = {}) =>
      podSpec(
        { resources: { requests: { cpu: '6' } } },
        { nodeSelector: { 'kubernetes.io/hostname': 'node-1' }, ...spec },
      );
    await cluster.apply([
      manifest('scheduling.k8s.io/v1 PriorityClass', 'urgent', { value: 100 }),
      manifest('v1 Pod', 'shop', { spec: large() }),
    ]);
    await cluster.clock.advance('2s');
    await cluster.apply(manifest('v1 Pod', 'audit', { spec: large({ priorityClassName: 'urgent' }) }));
    expect(await after('5s')).toEqual([]);
    const { sentence } = await (await diagnosed()).explain(objectId(Pod, 'default', 'shop'));
    expect(sentence).toBe('Pod shop is gone: it was preempted by Pod audit, which has priority 100.');
  });

  it('names taints and cordons [long]', async () => {
    await cluster.apply([
      node('node-1', { taints: [{ key: 'team', value: 'data', effect: 'NoSchedule' }] }),
      node('node-2', { unschedulable: true }),
    ]);
    await cluster.clock.advance('1s');
    await cluster.apply([pod({}, { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } }), workload('Deployment')]);
    expect(await after('5s')).toEqual([
      ...only('because Node node-2 is cordoned'),
      ...only('does not tolerate the taint team=data:NoSchedule'),
    ]);
  });

  it.each(['scheduler', 'controller-manager'])('names a stopped %s [long]', async (service) => {
    await cluster.stop(`${service}-1`);
    await cluster.apply(workload('Deployment'));
    expect(await after('1s', [service])).toEqual(only(`because the ${service} is stopped`));
  });

  it('groups the unready, terminating and pending pods of a lost node', async () => {
    await cluster.apply([
      workload('Deployment', {}, podSpec({}, { nodeSelector: { 'kubernetes.io/hostname': 'node-2' } })),
      workload('DaemonSet'),
    ]);
    await cluster.clock.advance('5s');
    await cluster.crash('kubelet-node-2');
    await cluster.clock.advance('1m');
    await cluster.apply(
      workload(
        'Deployment',
        {},
        podSpec({ image: 'shop:2' }, { nodeSelector: { 'kubernetes.io/hostname': 'node-2' } }),
      ),
    );
    await cluster.api.delete(DaemonSet, key);
    expect(await after('5s')).toEqual(only('because Node node-2 is not ready: its kubelet has stopped reporting'));
    const [problem] = await (await diagnosed(['kubelet-node-2'])).problems();
    expect(problem?.diagnosis.cause.reason).toBe('ServiceStopped');
    expect(problem?.counts).toEqual({ Deployment: 1, ReplicaSet: 2, Pod: 3, Node: 1 });
  });
});
