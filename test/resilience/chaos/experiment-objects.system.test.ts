import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { Namespace } from '@orrery/api/objects';
import { clusterOnBus, Experiment, ExperimentController, serviceInstance } from '@orrery/chaos';
import { mortalBus, services } from '@orrery/cluster';
import { Life, mortalHost } from '@orrery/runtime';
import { type ExperimentSpec, startCluster, type TestCluster } from '@orrery/testing';

const key = { namespace: '', name: 'slow' };
const spec: ExperimentSpec = {
  question: 'Does a slow disk <b>lose</b> writes?',
  faults: [{ kind: 'disk-slow', service: 'storage', delay: '100ms', duration: '10s' }],
  probes: [{ kind: 'writes', tolerate: '0s' }, { kind: 'services' }],
};

describe('kind: Experiment', () => {
  let cluster: TestCluster;
  afterEach(async () => {
    await cluster.close();
    expect(cluster.time.pendingTimers).toBe(0);
  });

  const start = async () => {
    cluster = await startCluster({ nodes: 0, services: ['storage', 'apiserver'] });
  };
  const create = (changed: Partial<ExperimentSpec> = {}) =>
    cluster.settle(cluster.api.create(Experiment, { metadata: { name: key.name }, spec: { ...spec, ...changed } }));
  const change = (changed: Partial<ExperimentSpec>) =>
    cluster.settle(cluster.api.patch(Experiment, key, { type: 'merge', body: { spec: changed } }));
  const ended = async (run: number) =>
    (await cluster.waitFor(Experiment, key, (one) => one?.status?.run === run && one.status.phase !== 'Running'))
      ?.status;
  const leftNamespaces = async () =>
    (await cluster.settle(cluster.api.list(Namespace))).items.filter(
      ({ metadata }) => metadata.name.startsWith('chaos-') && !metadata.deletionTimestamp,
    );

  it('is run once, and again when its spec changes; its status holds verdict and report', async () => {
    await start();
    await cluster.chaos.startController();
    await create();
    const { phase, result } = (await ended(1)) ?? {};
    expect(phase).toBe('Passed');
    expect(result && (await cluster.chaos.report(result))).toContain('Does a slow disk &#60;b&#62;lose');
    await cluster.time.advance('30s');

    await change({ faults: [{ kind: 'api-error', service: 'apiserver', resource: 'configmaps', duration: '3s' }] });
    expect(await ended(2)).toMatchObject({ phase: 'Failed', reason: expect.stringContaining('with 0s tolerated') });
    await change({ faults: [{ kind: 'api-error', service: 'apiserver', resource: 'secrets/status', duration: '3s' }] });
    expect(await ended(3)).toMatchObject({ phase: 'Inconclusive', reason: 'the faults have struck nothing' });
    await change({ faults: [{ kind: 'cut', service: 'storage', delay: '1s' }] });
    expect(await ended(4)).toMatchObject({
      phase: 'Inconclusive',
      reason: expect.stringContaining('cut takes no delay'),
    });
    await change({ faults: spec.faults, probes: [{ kind: 'rollout', deployment: 'none' }], recovery: '3s' });
    expect(await ended(5)).toMatchObject({ phase: 'Inconclusive', result: { rounds: [] } });
    expect(await leftNamespaces()).toEqual([]);
    await expect(change({ interval: 'soon' })).rejects.toThrow(/spec.interval/);
  });

  it('fails by a URL that once does not answer well, unless that is tolerated', async () => {
    await start();
    let requests = 0;
    const server = createServer((_, response) => response.writeHead(++requests % 10 === 3 ? 503 : 200).end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const run = (tolerate?: string) =>
      cluster.chaos.run({
        metadata: key,
        spec: { ...spec, probes: [{ kind: 'url', url, tolerate }, { kind: 'writes' }] },
      });
    try {
      expect(await run()).toMatchObject({ verdict: 'Failed', reason: expect.stringContaining('status 503') });
      expect(await run('1s')).toMatchObject({ verdict: 'Passed' });
    } finally {
      server.close().closeAllConnections();
    }
  });

  it('runs on its schedule, and its faults end when it is deleted', async () => {
    await start();
    await cluster.chaos.startController();
    await create({ schedule: '* * * * *' });
    expect((await ended(1))?.finishedAt).toMatch(/T00:01:1\dZ/);
    await cluster.time.advance('52s');
    expect(await cluster.chaos.active()).toHaveLength(1);
    await cluster.settle(cluster.api.delete(Experiment, key));
    await cluster.time.advance('1s');
    expect(await cluster.chaos.active()).toEqual([]);
  });

  it('is cleared away by the next controller when its own has died', async () => {
    await start();
    const { host, bus, subjects } = await cluster.connect('mortal');
    const life = new Life(host.timers);
    const connection = { host: mortalHost(host, life), bus: mortalBus(bus, life), subjects };
    const instances = [serviceInstance(services.storage, 'storage-1', true)];
    await cluster.settle(new ExperimentController(clusterOnBus(connection, instances)).start());
    await create({ faults: [{ kind: 'clock', service: 'storage', duration: '1h' }] });
    await cluster.time.advance('5s');
    life.end();
    expect(await cluster.chaos.active()).toHaveLength(1);

    await cluster.chaos.startController();
    expect(await ended(1)).toMatchObject({ phase: 'Aborted', reason: 'its controller ended while it ran' });
    expect(await cluster.chaos.active()).toEqual([]);
    expect(await leftNamespaces()).toEqual([]);
  });
});
