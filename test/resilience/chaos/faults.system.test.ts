import { afterEach, describe, expect, it } from '@jest/globals';
import { ApiError, ConfigMap, Deployment, Lease, Node, Pod, PodDisruptionBudget } from '@orrery/api/objects';
import { BusApiClient } from '@orrery/client';
import { isConditionTrue, isPodReady } from '@orrery/controller';
import { parseTime } from '@orrery/runtime';
import { type ChaosFault, startCluster, type TestCluster, type TestClusterOptions } from '@orrery/testing';
import { deployment } from '../../support/deployment.fixture.ts';

const key = (name: string) => ({ namespace: 'default', name });
const controlPlane: TestClusterOptions = { nodes: 0, services: ['storage', 'apiserver'] };
let cluster: TestCluster;

afterEach(async () => {
  await cluster.close();
  expect(cluster.time.pendingTimers).toBe(0);
});

/** Virtual milliseconds from the creation of a Deployment until its pods are ready. */
async function timeToRun(name: string, replicas = 1): Promise<number> {
  const began = cluster.time.now();
  await cluster.settle(cluster.api.create(Deployment, deployment(name, replicas)));
  await cluster.waitFor(Deployment, key(name), (found) => found?.status.readyReplicas === replicas);
  return cluster.time.now() - began;
}

/** One try to write, and what came of it. */
async function tryWrite(name: string): Promise<{ outcome: unknown; took: number }> {
  const { bus, subjects, host } = await cluster.connect('writer');
  const api = new BusApiClient(bus, subjects, 'system:admin', { timers: host.timers, attemptsMax: 1 });
  const began = cluster.time.now();
  const patch = api.patch(ConfigMap, key(name), { type: 'apply', body: {} }, { fieldManager: 'test' });
  const outcome = await cluster.settle(
    patch.then(
      () => 'written',
      (error: Error) => (error instanceof ApiError ? error.status.code : error.name),
    ),
  );
  return { outcome, took: cluster.time.now() - began };
}

describe('a fault between a client and its write', () => {
  it.each<[ChaosFault, unknown, number | undefined, boolean]>([
    [{ kind: 'api-error', service: 'apiserver' }, 500, 0, false],
    [{ kind: 'api-conflict', service: 'apiserver' }, 409, 0, false],
    [{ kind: 'api-throttle', service: 'apiserver' }, 429, 0, false],
    [{ kind: 'api-error', service: 'apiserver', resource: 'pods' }, 'written', 0, true],
    [{ kind: 'api-late', service: 'apiserver', delay: '3s' }, 'written', 3_000, true],
    [
      { kind: 'delay', service: 'apiserver', peer: 'storage', direction: 'out', delay: '1s' },
      'written',
      undefined,
      true,
    ],
    [{ kind: 'cut', service: 'apiserver', direction: 'in' }, 'ApiUnreachableError', 5_000, false],
    [{ kind: 'disk-slow', service: 'storage', delay: '700ms' }, 'written', 700, true],
    [{ kind: 'pause', service: 'storage', duration: '2s' }, 'written', 2_000, true],
    [{ kind: 'cpu', service: 'apiserver', rate: 0.5 }, 'written', 50, true],
  ])('%j: the client gets %s', async (fault, outcome, took, isWritten) => {
    cluster = await startCluster(controlPlane);
    const injected = await cluster.chaos.inject(fault);
    const during = await tryWrite('during');
    expect(during).toEqual({ outcome, took: took ?? during.took });
    if (took === undefined) expect(during.took).toBeGreaterThanOrEqual(1_000);
    await injected.end();
    await cluster.time.advance('1s');
    expect((await cluster.settle(cluster.api.get(ConfigMap, key('during')))) !== undefined).toBe(isWritten);
    expect(await tryWrite('after')).toEqual({ outcome: 'written', took: 0 });
  });

  it.each<ChaosFault>([
    { kind: 'disk-full', service: 'storage' },
    { kind: 'cut', service: 'storage', peer: 'apiserver', direction: 'in' },
  ])('%j refuses writes, and keeps what was written [1 of refusals]', async (fault) => {
    cluster = await startCluster(controlPlane);
    await tryWrite('before');
    const injected = await cluster.chaos.inject(fault);
    expect((await tryWrite('during')).outcome).not.toBe('written');
    await injected.over();
    await cluster.time.advance('10s');
    expect((await tryWrite('after')).outcome).toBe('written');
    await cluster.crash('storage-1');
    await cluster.start('storage-1');
    const { items } = await cluster.settle(cluster.api.list(ConfigMap, { namespace: 'default' }));
    expect(items.map(({ metadata }) => metadata.name)).toEqual(expect.arrayContaining(['before', 'after']));
  });

  it('disk-no-sync acknowledges nothing until the member is started again', async () => {
    cluster = await startCluster(controlPlane);
    const injected = await cluster.chaos.inject({ kind: 'disk-no-sync', service: 'storage' });
    expect((await tryWrite('during')).outcome).not.toBe('written');
    await injected.end();
    await cluster.chaos.inject({ kind: 'kill', service: 'storage' });
    await cluster.time.advance('10s');
    expect((await tryWrite('after')).outcome).toBe('written');
  });
});

describe('services under faults', () => {
  it('hear late of changes, each by the lag and not by the sum, and at once when it is over [long]', async () => {
    cluster = await startCluster();
    const plain = await timeToRun('plain', 5);
    const lag = await cluster.chaos.inject({ kind: 'watch-lag', service: 'kubelet', delay: '7s' });
    expect(await timeToRun('late', 5)).toBe(plain + 7_000);
    await lag.over();
    expect(await timeToRun('again', 5)).toBe(plain);
  });

  it('do their work through lost, repeated and reordered messages and broken watches, the same way for the same seed', async () => {
    const history = async (seed: number): Promise<string[]> => {
      cluster = await startCluster({ seed, storageReplicas: 3 });
      const faults: ChaosFault[] = [
        { kind: 'lose', service: 'storage', count: 1, rate: 0.2 },
        { kind: 'repeat', service: 'controller-manager' },
        { kind: 'reorder', service: 'storage', delay: '20ms' },
        { kind: 'watch-break', service: 'scheduler', rate: 0.7 },
        { kind: 'watch-expire', service: 'kubelet' },
      ];
      const injected = [];
      for (const fault of faults) injected.push(await cluster.chaos.inject({ ...fault, duration: '15s' }));
      await timeToRun('web', 2);
      for (const one of injected) expect((await one.over())[0]?.strikes).toBeGreaterThan(0);
      return cluster.history();
    };
    const first = await history(3);
    await cluster.close();
    expect(await history(3)).toEqual(first);
  });

  it('replace a pod that came and went while the watch of its controller was broken [long]', async () => {
    cluster = await startCluster();
    await timeToRun('web');
    const fault = { kind: 'watch-break', service: 'controller-manager', resource: 'pods', duration: '1m' } as const;
    const injected = await cluster.chaos.inject(fault);
    let deletions = 0;
    for (let step = 0; step < 500; step++) {
      for (const { metadata } of (await cluster.settle(cluster.api.list(Pod, { namespace: 'default' }))).items) {
        await cluster.settle(cluster.api.delete(Pod, key(metadata.name), { gracePeriodSeconds: 0 }));
        deletions++;
      }
      await cluster.time.advance('50ms');
    }
    await injected.over();
    await cluster.time.advance('1m');
    expect(deletions).toBeGreaterThan(2);
    expect((await cluster.settle(cluster.api.list(Pod, { namespace: 'default' }))).items).toHaveLength(1);
  });

  it('write the time of a clock that is ahead, until the fault ends [long]', async () => {
    cluster = await startCluster();
    const aheadBy = async (): Promise<number> => {
      await cluster.time.advance('11s');
      const lease = await cluster.api.get(Lease, { namespace: 'kube-node-lease', name: 'node-1' });
      return Math.round(((parseTime(lease?.spec.renewTime ?? '') ?? 0) - cluster.time.now()) / 60_000) + 0;
    };
    const injected = await cluster.chaos.inject({ kind: 'clock', node: 'node-1', offset: '10m' });
    expect(await aheadBy()).toBe(10);
    await injected.end();
    expect(await aheadBy()).toBe(0);
  });

  it('are killed at each start, and come back afterwards [long]', async () => {
    cluster = await startCluster();
    const loop = await cluster.chaos.inject({ kind: 'crash-loop', service: 'scheduler', duration: '3s' });
    expect((await loop.over())[0]?.strikes).toBe(5);
    await timeToRun('web');
    const starts = cluster.log.lines.filter(
      ({ message, fields }) => message === 'service started' && fields.unit === 'scheduler-1',
    );
    expect(starts).toHaveLength(6);
  });

  it('end a fault by themselves when its sender is gone', async () => {
    cluster = await startCluster();
    const { Chaos, clusterOnBus, serviceInstance } = await import('@orrery/chaos');
    const sender = await cluster.connect('sender');
    const chaos = new Chaos(
      clusterOnBus(sender, [serviceInstance({ name: 'kubelet', perNode: true }, 'kubelet-node-1', true)]),
    );
    const told = chaos.inject({ kind: 'cut', service: 'kubelet', duration: '70s' }).catch((error: Error) => error.name);
    await cluster.time.advance('10s');
    await sender.bus.close();
    expect(await cluster.chaos.active()).toMatchObject([{ instance: 'kubelet-node-1', remaining: 60_000 }]);
    const isReady = (node?: Node) => isConditionTrue(node?.status.conditions, 'Ready');
    await cluster.waitFor(Node, { namespace: '', name: 'node-1' }, (node) => !isReady(node));
    await cluster.waitFor(Node, { namespace: '', name: 'node-1' }, isReady);
    expect(await cluster.chaos.active()).toEqual([]);
    expect(await cluster.settle(told)).toBe('BusClosedError');
  });

  it('stop in good order in the middle of a pause [long]', async () => {
    cluster = await startCluster();
    await cluster.chaos.inject({ kind: 'pause', service: 'scheduler', duration: '1h' });
    await cluster.stop('scheduler-1');
    await cluster.start('scheduler-1');
    expect(await timeToRun('web')).toBeLessThan(10_000);
  });
});

describe('pods and containers', () => {
  const pods = async () => (await cluster.api.list(Pod, { namespace: 'default' })).items;

  it('are killed and evicted, within the budget', async () => {
    cluster = await startCluster();
    await timeToRun('web', 4);
    const podLabels = 'app=web';

    const { targets } = await cluster.chaos.inject({ kind: 'kill', podLabels, share: 0.5 });
    expect(targets).toHaveLength(2);
    expect((await pods()).filter(({ metadata }) => targets.includes(`default/${metadata.name}`))).toEqual([]);
    await cluster.waitForAll(Pod, (all) => all.filter(isPodReady).length === 4);

    await cluster.chaos.inject({ kind: 'kill', podLabels, container: '*', count: 1 });
    await cluster.time.advance('30s');
    expect((await pods()).map(({ status }) => status.containerStatuses?.[0]?.restartCount).sort()).toEqual([
      0, 0, 0, 1,
    ]);

    const spec = { minAvailable: 3, selector: { matchLabels: { app: 'web' } } };
    await cluster.api.create(PodDisruptionBudget, { metadata: key('web'), spec });
    await cluster.waitFor(PodDisruptionBudget, key('web'), (found) => found?.status.disruptionsAllowed === 1);
    const eviction = await cluster.chaos.inject({ kind: 'evict', podLabels });
    expect((await eviction.over())[0]?.strikes).toBe(1);
  });
});

describe('aiming', () => {
  it('chooses whole nodes anew in each round, and names what there is when it finds nothing [long]', async () => {
    cluster = await startCluster({ nodes: 4 });
    const began = cluster.time.now();
    const fault = { kind: 'clock', nodeLabels: 'kubernetes.io/os', duration: '1s' } as const;
    const rounds = await (
      await cluster.chaos.inject({ ...fault, count: 1, after: '1s', every: '2s', times: 5 })
    ).over();
    expect(rounds.map(({ from }) => from - began)).toEqual([1_000, 3_000, 5_000, 7_000, 9_000]);
    const nodes = rounds.map(({ targets }) => [...new Set(targets.map((unit) => unit.slice(-6)))]);
    expect(nodes.flat()).toHaveLength(5);
    expect(new Set(nodes.flat()).size).toBeGreaterThan(1);
    expect((await cluster.chaos.inject({ ...fault, chance: 0 })).targets).toEqual([]);

    await expect(cluster.chaos.inject({ kind: 'cut', service: 'sheduler' })).rejects.toThrow(
      /no service "sheduler"; there are storage,/,
    );
    await expect(cluster.chaos.inject({ kind: 'cut', service: 'scheduler', peer: 'kubelet' })).rejects.toThrow(
      /no subject/,
    );
    await expect(cluster.chaos.inject({ kind: 'kill', pod: 'none' })).rejects.toThrow(
      /no pod in the namespace default/,
    );
    await cluster.stop('kubelet-node-2');
    await expect(cluster.chaos.inject({ kind: 'cut', service: 'kubelet' })).rejects.toThrow(
      'kubelet-node-2 does not answer',
    );
    expect((await cluster.chaos.active()).filter(({ fault }) => fault.startsWith('cut'))).toEqual([]);
  });
});
