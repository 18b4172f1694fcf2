import { afterEach, describe, expect, it, jest } from '@jest/globals';
import {
  ConfigMap,
  CronJob,
  Deployment,
  Job,
  Lease,
  Namespace,
  type Node,
  PersistentVolumeClaim,
  Pod,
  StatefulSet,
} from '@orrery/api/objects';
import { ClusterSnapshot, startCluster, type TestCluster } from '@orrery/testing';
import * as fc from 'fast-check';
import { repetitions } from '../../tools/test/variations.ts';
import { startQuietCluster } from '../support/quiet-cluster.ts';

jest.setTimeout(180_000);

const opened: TestCluster[] = [];
async function open(starting: Promise<TestCluster>): Promise<TestCluster> {
  opened.push(await starting);
  return starting;
}
afterEach(async () => {
  for (const cluster of opened.splice(0)) await cluster.close();
});

const key = (name: string) => ({ namespace: 'default', name });
const workload = (name: string, replicas: number, more: object = {}) => ({
  metadata: key(name),
  spec: {
    replicas,
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: {
        initContainers: [{ name: 'init', image: 'init' }],
        containers: [{ name: 'main', image: name, readinessProbe: { httpGet: { port: 80 } }, ...more }],
      },
    },
  },
});
const job = (script: string) => ({
  template: {
    spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'job', command: ['sh', '-c', script] }] },
  },
});

/** By storage key; without Leases, which their holders renew, and Events, which restarted components add. */
async function objectsOf(cluster: TestCluster): Promise<Record<string, unknown>> {
  const { objects } = (await cluster.snapshot()).content;
  const kept = objects.filter(({ key }) => !/\/(leases|events)\//.test(key));
  return Object.fromEntries(
    kept.map(({ key, value }) => [key, withoutReports(JSON.parse(Buffer.from(value).toString()))]),
  );
}

/** A kubelet that starts reports its heartbeat and its images at once. */
function withoutReports(object: Node): object {
  if (object.kind !== 'Node') return object;
  const { metadata, status } = object;
  const conditions = status.conditions?.map((condition) => ({ ...condition, lastHeartbeatTime: '' }));
  return { ...object, metadata: { ...metadata, managedFields: [] }, status: { ...status, conditions, images: [] } };
}

describe('a restore', () => {
  it('brings deleted pods back with their uids, addresses and containers, and informers follow', async () => {
    const cluster = await open(startQuietCluster({ nodes: 2 }));
    await cluster.api.create(Deployment, workload('web', 4));
    await cluster.settle();
    const [saved, snapshot] = [await objectsOf(cluster), await cluster.snapshot()];
    const pods = await cluster.informer(Pod);
    const uids = pods.lister
      .list()
      .map(({ metadata }) => metadata.uid)
      .sort();
    await cluster.api.delete(Deployment, key('web'));
    await cluster.api.create(Deployment, workload('other', 3));
    await cluster.settle();
    const newest = Math.max(...pods.lister.list().map(({ metadata }) => Number(metadata.resourceVersion)));

    await cluster.restore(snapshot);
    expect(await objectsOf(cluster)).toEqual(saved);
    await cluster.time.advance('1m');
    const podsIn = (objects: object) => Object.entries(objects).filter(([key]) => key.includes('/pods/'));
    expect(podsIn(await objectsOf(cluster))).toEqual(podsIn(saved));
    expect(
      pods.lister
        .list()
        .map(({ metadata }) => metadata.uid)
        .sort(),
    ).toEqual(uids);
    for (const { metadata } of pods.lister.list()) expect(Number(metadata.resourceVersion)).toBeGreaterThan(newest);

    await cluster.api.patch(Deployment, key('web'), { type: 'merge', body: { spec: { replicas: 12 } } });
    await cluster.waitFor(Deployment, key('web'), (web) => web?.status.readyReplicas === 12);
    expect(new Set(pods.lister.list().map(({ status }) => status.podIP)).size).toBe(12);
  });

  describe('of a running kubelet [long]', () => {
    const restartsOf = (cluster: TestCluster) =>
      cluster.log.lines.filter(({ message, fields }) => message === 'service stopped' && fields.service === 'kubelet')
        .length;
    const podsOf = async (cluster: TestCluster) =>
      Object.entries(await objectsOf(cluster)).filter(([key]) => key.includes('/pods/'));
    const pod = (name: string, spec: object = {}, main: object = {}) => ({
      metadata: key(name),
      spec: { containers: [{ name: 'main', image: name, ...main }], ...spec },
    });

    it('replaces only the pods that differ, again and again, and leaves nothing of the others', async () => {
      const cluster = await open(startQuietCluster());
      await cluster.api.create(Deployment, workload('web', 3));
      await cluster.time.advance('15s');
      const [saved, snapshot] = [await podsOf(cluster), await cluster.snapshot()];
      const folders = () => cluster.nodeDisk('node-1', 'logs').list('');
      const savedFolders = await folders();
      const { items } = await cluster.api.list(Pod);
      for (const { metadata } of items) {
        await cluster.api.delete(Pod, key(metadata.name));
        await cluster.api.create(Pod, pod('later'));
        await cluster.time.advance('15s');
        await cluster.restore(snapshot);
        await cluster.time.advance('1m');
        expect(await podsOf(cluster)).toEqual(saved);
        expect(await folders()).toEqual(savedFolders);
      }
      expect(restartsOf(cluster)).toBe(0);
      await cluster.simulate({ match: { image: 'web' }, ready: false });
      await cluster.waitFor(Deployment, key('web'), (web) => !web?.status.readyReplicas);
    });

    it('gives a pod the saved ConfigMap, and its probes the saved time', async () => {
      const cluster = await open(startQuietCluster());
      const config = (value: string) =>
        cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: key('config'), data: { value } });
      await config('saved');
      const reading = { command: ['sh', '-c', 'cat /config/value; sleep 1000'] };
      const mount = { volumeMounts: [{ name: 'config', mountPath: '/config' }] };
      const volumes = [{ name: 'config', configMap: { name: 'config' } }];
      await cluster.api.create(Pod, pod('reader', { volumes }, { ...reading, ...mount }));
      await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'other' } });
      await cluster.settle();
      const probed = { namespace: 'other', name: 'probed' };
      const livenessProbe = { exec: { command: ['false'] }, initialDelaySeconds: 100, failureThreshold: 1 };
      const command = ['sleep', '1000'];
      await cluster.api.create(Pod, { ...pod('probed', {}, { livenessProbe, command }), metadata: probed });
      await cluster.settle();
      const snapshot = await cluster.snapshot();
      await cluster.time.advance('80s');
      await config('later');
      await cluster.api.delete(Pod, key('reader'), { gracePeriodSeconds: 0 });
      await cluster.time.advance('5s');
      await cluster.api.create(Pod, pod('later', { volumes }, { ...reading, ...mount }));
      await cluster.waitFor(Pod, key('later'), (one) => one?.status.phase === 'Running');
      await cluster.time.advance('100ms');

      await cluster.restore(snapshot);
      await cluster.time.advance('80s');
      expect(restartsOf(cluster)).toBe(0);
      expect(await cluster.logs(key('reader'))).toMatch(/^saved/);
      expect((await cluster.api.get(Pod, probed))?.status.containerStatuses?.[0]?.restartCount).toBe(0);
      await cluster.waitFor(Pod, probed, (one) => one?.status.containerStatuses?.[0]?.restartCount === 1);
    });

    it('restores its pods although it crashes and starts again meanwhile', async () => {
      const cluster = await open(startQuietCluster());
      await cluster.api.create(Deployment, workload('web', 2));
      await cluster.time.advance('15s');
      const [saved, snapshot] = [await podsOf(cluster), await cluster.snapshot()];
      await cluster.api.delete(Deployment, key('web'));
      await cluster.api.create(Pod, pod('later'));
      await cluster.time.advance('15s');
      (await cluster.informer(Pod)).onChange(({ current }) => {
        if (!current) void cluster.crash('kubelet-node-1').then(() => cluster.start('kubelet-node-1'));
      });
      await cluster.restore(snapshot);
      await cluster.time.advance('1m');
      expect(await podsOf(cluster)).toEqual(saved);
    });

    it('restarts it for a pod that was not yet scheduled, and for a long way back', async () => {
      const cluster = await open(startQuietCluster());
      await cluster.api.create(Pod, pod('gated', { schedulingGates: [{ name: 'wait' }] }));
      await cluster.settle();
      const [saved, snapshot] = [await podsOf(cluster), await cluster.snapshot()];
      await cluster.api.patch(Pod, key('gated'), { type: 'merge', body: { spec: { schedulingGates: null } } });
      await cluster.settle();
      await cluster.restore(snapshot);
      await cluster.settle();
      expect([restartsOf(cluster), await podsOf(cluster)]).toEqual([1, saved]);
      expect(await cluster.nodeDisk('node-1', 'logs').list('')).toEqual([]);
      await cluster.time.advance('6m');
      await cluster.restore(snapshot);
      expect(restartsOf(cluster)).toBe(2);
    });
  });

  it('reads only the objects that changed, and all of them from an API server that has restarted [long]', async () => {
    const cluster = await open(startQuietCluster({ services: ['storage', 'apiserver'] }));
    await cluster.api.create(ConfigMap, { metadata: key('saved') });
    const [saved, snapshot] = [await objectsOf(cluster), await cluster.snapshot()];
    const listsSoFar = () =>
      Number(
        /etcd_requests_total\{operation="list",group="",resource=""\} (\d+)/.exec(cluster.metrics('apiserver-1'))?.[1],
      );
    for (const restarts of [false, false, true]) {
      await cluster.api.delete(ConfigMap, key('saved'));
      await cluster.api.create(ConfigMap, { metadata: key('later') });
      if (restarts) await cluster.stop('apiserver-1');
      await cluster.start('apiserver-1');
      const before = listsSoFar();
      await cluster.restore(snapshot);
      // One is for the claims of node ports.
      expect(listsSoFar() - before).toBe(restarts ? 2 : 1);
      expect(await objectsOf(cluster)).toEqual(saved);
    }
  });

  it('sets the clock back, so that a CronJob does not catch up', async () => {
    const cluster = await open(startQuietCluster());
    await cluster.api.create(CronJob, {
      metadata: key('tick'),
      spec: { schedule: '*/5 * * * *', jobTemplate: { spec: job('true') } },
    });
    const snapshot = await cluster.snapshot();
    await cluster.clock.advance('11m');
    expect((await cluster.api.list(Job)).items).toHaveLength(2);
    await cluster.restore(snapshot);
    await cluster.settle();
    expect(cluster.clock.now() - snapshot.content.timeMs).toBeLessThan(60_000);
    expect((await cluster.api.list(Job)).items).toEqual([]);
  });

  it('frees the room of the volumes that it removes [long]', async () => {
    const cluster = await open(startQuietCluster({ addOns: true }));
    await cluster.settle();
    const snapshot = await cluster.snapshot();
    for (let round = 0; round < 2; round++) {
      await cluster.api.create(StatefulSet, database('80Gi'));
      await cluster.waitFor(StatefulSet, key('db'), (set) => set?.status.readyReplicas === 1);
      await cluster.restore(snapshot);
      expect((await cluster.api.list(PersistentVolumeClaim)).items).toEqual([]);
    }
  });
});

function database(storage: string) {
  const { metadata, spec } = workload('db', 1, { volumeMounts: [{ name: 'data', mountPath: '/data' }] });
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } },
  };
  return { metadata, spec: { ...spec, serviceName: 'db', volumeClaimTemplates: [claim] } } as never;
}

describe('a fork', () => {
  it('keeps its rules for simulated pods when the test adds another [long]', async () => {
    const cluster = await open(startQuietCluster());
    const inherited = await cluster.simulate({ match: { image: 'web' }, usage: { cpu: '100m' } });
    const added = await (await open(cluster.fork())).simulate({ match: { image: 'web' }, usage: { memory: '1Mi' } });
    expect([inherited.name, added.name]).toEqual(['rule-000001', 'rule-000002']);
  });

  it('keeps running, crashed and finished pods as they are, and a script goes on where it was', async () => {
    const source = await open(startQuietCluster({ nodes: 2, addOns: true }));
    await source.simulate({ match: { image: 'flaky' }, crashes: 2 });
    await source.api.create(Deployment, workload('flaky', 1));
    await source.api.create(StatefulSet, database('1Gi'));
    await source.api.create(Job, { metadata: key('done'), spec: job('true') });
    await source.api.create(Job, { metadata: key('slow'), spec: job('echo begun; sleep 300') });
    await source.time.advance('2m');
    const statuses = async (cluster: TestCluster) =>
      (await cluster.api.list(Pod)).items.map(({ metadata, status }) => [metadata.uid, status]);

    const fork = await open(source.fork());
    expect(fork.clock.now()).toBeGreaterThanOrEqual(source.clock.now());
    await fork.time.advance('2m');
    expect(await statuses(fork)).toEqual(await statuses(source));
    const [slow] = (await fork.api.list(Pod, { labelSelector: 'job-name=slow' })).items;
    expect(await fork.logs(key(slow?.metadata.name ?? ''))).toBe('begun\n');
    await fork.waitFor(Job, key('slow'), (one) => one?.status.succeeded === 1, { timeout: '70s' });

    await fork.simulate({ match: { image: 'db' }, ready: false });
    await fork.waitFor(StatefulSet, key('db'), (set) => !set?.status.readyReplicas);
  });

  it('starts from the bytes of a snapshot, and rejects damaged ones and those of a newer version', async () => {
    const source = await open(startQuietCluster({ nodes: 0, startTime: '2031-02-03T04:05:00Z' }));
    const { metadata } = await source.api.create(ConfigMap, { metadata: key('kept') });
    const bytes = Buffer.from((await source.snapshot()).toBytes());
    const copy = await open(startQuietCluster({ from: ClusterSnapshot.fromBytes(bytes) }));
    expect((await copy.api.get(ConfigMap, key('kept')))?.metadata.uid).toBe(metadata.uid);
    expect(new Date(copy.clock.now()).toISOString()).toMatch(/^2031-02-03T04:05/);

    const newer = Buffer.concat([Buffer.from('orrery-snapshot 3'), bytes.subarray(17)]);
    expect(() => ClusterSnapshot.fromBytes(newer)).toThrow('has format 3 of a newer Orrery');
    const damage = fc.tuple(fc.nat(bytes.length - 1), fc.integer({ min: 1, max: 255 }), fc.boolean());
    await fc.assert(
      fc.property(damage, ([at, bits, isCut]) => {
        const damaged = isCut ? bytes.subarray(0, at) : bytes.map((byte, index) => (index === at ? byte ^ bits : byte));
        expect(() => ClusterSnapshot.fromBytes(damaged)).toThrow(/is damaged|is not a snapshot|of a newer Orrery/);
      }),
      { seed: 1, numRuns: 30 },
    );
  });
});

describe('with any changes [long]', () => {
  const change = fc.record({
    verb: fc.constantFrom('config', 'scale', 'delete', 'namespace', 'kill'),
    name: fc.constantFrom('a', 'b'),
    value: fc.nat(3),
  });
  const changes = fc.array(change, { minLength: 1, maxLength: 5 });

  async function apply(
    cluster: TestCluster,
    list: readonly { verb: string; name: string; value: number }[],
  ): Promise<void> {
    const { api } = cluster;
    for (const { verb, name, value } of list) {
      if (verb === 'config')
        await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: key(name), data: { value: `${value}` } });
      if (verb === 'scale')
        await cluster.apply({ apiVersion: 'apps/v1', kind: 'Deployment', ...workload(name, value) });
      if (verb === 'delete') await Promise.all([api.delete(Deployment, key(name)), api.delete(ConfigMap, key(name))]);
      if (verb === 'namespace' && value > 1) await api.delete(Namespace, { namespace: '', name });
      else if (verb === 'namespace') await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
      const pod = verb === 'kill' ? (await api.list(Pod)).items[value] : undefined;
      if (pod) await api.delete(Pod, key(pod.metadata.name));
      await cluster.settle();
    }
  }

  it('two forks of one snapshot do not affect each other, and a restore gives back every object as it was saved', () =>
    fc.assert(
      fc.property(changes, changes, changes, async (before, inOne, inOther) => {
        const source = await open(startQuietCluster({ nodes: 2 }));
        await apply(source, [{ verb: 'scale', name: 'a', value: 2 }, ...before]);
        const [saved, snapshot] = [await objectsOf(source), await source.snapshot()];
        const [one, other] = [
          await open(startQuietCluster({ from: snapshot })),
          await open(startQuietCluster({ from: snapshot })),
        ];
        await apply(other, inOther);
        const ofOther = await objectsOf(other);
        await apply(one, inOne);
        expect(await objectsOf(other)).toEqual(ofOther);
        expect(await objectsOf(source)).toEqual(saved);

        const uids = Object.values(await objectsOf(one)).map((object) => (object as Pod).metadata.uid);
        expect(new Set(uids).size).toBe(uids.length);
        await apply(source, inOne);
        await source.restore(snapshot);
        expect(await objectsOf(source)).toEqual(saved);
        for (const cluster of opened.splice(0)) await cluster.close();
      }),
      { seed: 1, numRuns: repetitions(1, 4), endOnFailure: true },
    ));
});

it("an advance renews the nodes' Leases, and not the leaders', which keep real time", async () => {
  const cluster = await startCluster({ time: 'real' });
  try {
    // Its heartbeats are not skipped while somebody watches them.
    await cluster.informer(Lease);
    await cluster.clock.advance('1h');
    const renewals = await cluster.events();
    const countOf = (lease: string) => renewals.filter((line) => line.includes(lease)).length;
    expect(countOf('kube-node-lease/node-1')).toBeGreaterThan(340);
    expect(countOf('kube-system/kube-scheduler')).toBeLessThan(100);
  } finally {
    await cluster.close();
  }
});
