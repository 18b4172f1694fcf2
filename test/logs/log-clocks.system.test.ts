import { afterEach, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { statusv1 } from '@orrery/proto';
import { ExportLogsServiceRequest } from '@orrery/proto/otlp';
import { startCluster, type TestCluster, type TestClusterOptions } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { BulkIndex, Receiver } from './receiver.fixture.ts';

const collector = 'log-collector-node-1';
const cleanUps: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

async function start(options: TestClusterOptions = {}): Promise<TestCluster> {
  const cluster = await startCluster({ logCollector: true, ...options });
  cleanUps.push(() => cluster.close());
  return cluster;
}

async function serve(respond: Receiver['respond']): Promise<{ url: string }> {
  const receiver = await new Receiver(respond).start();
  cleanUps.push(() => receiver.stop());
  return { url: receiver.url };
}

async function run(cluster: TestCluster, name: string, script: string, nodeName = 'node-1'): Promise<void> {
  const containers = [{ name, image: 'busybox', command: ['sh', '-c', `${script}; sleep 9999`] }];
  await cluster.settle(
    cluster.api.create(Pod, { metadata: { namespace: 'default', name }, spec: { nodeName, containers } }),
  );
}

const tail = async (cluster: TestCluster, limit: number) =>
  (await cluster.searchLogs({ limit })).lines.map(({ message }) => message);

it("destinations get real time, and the cluster's beside it", async () => {
  const bodies = new Map<string, Buffer>();
  const index = new BulkIndex();
  const target = await serve((request) => {
    bodies.set(request.path, request.body);
    return index.respond(request);
  });
  const began = Date.now();
  const settings = { 'log-collector': { loki: target, otlp: target, elasticsearch: target } };
  const cluster = await start({ startTime: '2100-01-01T00:00:00Z', settings });
  await run(cluster, 'web', 'echo hello');
  await cluster.waitForLog({ text: 'hello' });
  await eventually('the template and three batches arrive', async () => bodies.size === 4);

  const [loki] = JSON.parse(String(bodies.get('/loki/api/v1/push'))).streams[0].values;
  const otlp = ExportLogsServiceRequest.decode(bodies.get('/v1/logs') as Buffer).resourceLogs[0]?.scopeLogs[0]
    ?.logRecords[0];
  const [document] = [...index.documents.values()];
  for (const time of [
    Number(loki[0]) / 1e6,
    Number(otlp?.timeUnixNano) / 1e6,
    Date.parse(document?.['@timestamp'] ?? ''),
  ]) {
    expect(time).toBeGreaterThanOrEqual(began);
    expect(time).toBeLessThan(Date.now() + 1);
  }
  const attribute = otlp?.attributes.find(({ key }) => key === 'orrery.cluster_time');
  for (const time of [loki[2].cluster_time, attribute?.value?.value?.value, document?.cluster_time])
    expect(time).toMatch(/^2100-01-01T/);
});

it('Elasticsearch stores the lines of each run of a seed', async () => {
  const index = new BulkIndex();
  const settings = { 'log-collector': { elasticsearch: await serve(index.respond) } };
  for (const round of [1, 2]) {
    const cluster = await start({ seed: 7, settings });
    await run(cluster, 'web', `echo begin; echo round ${round}`);
    await cluster.waitForLog({ text: 'round' });
    await eventually('the lines arrive', async () => index.documents.size + index.conflicts >= 2 * round);
  }
  expect([...index.documents.values()].map(({ message }) => message)).toEqual(['begin', 'round 1', 'begin', 'round 2']);
});

it('the newest lines after a restore are not those of the discarded time', async () => {
  const cluster = await start({ nodes: 2 });
  await run(cluster, 'kept', 'echo kept');
  await cluster.waitForLog({ text: 'kept' });
  const snapshot = await cluster.snapshot();
  await run(cluster, 'discarded', 'sleep 60; echo discarded');
  await cluster.waitForLog({ text: 'discarded' });
  await cluster.restore(snapshot);
  expect(await tail(cluster, 1)).toEqual(['kept']);

  await run(cluster, 'present', 'echo present', 'node-2');
  await cluster.time.advance('2m');
  await cluster.stop(collector);
  await cluster.start(collector);
  expect(await tail(cluster, 1)).toEqual(['present']);
  expect(await tail(cluster, 9)).toEqual(['discarded', 'kept', 'present']);
});

it('the last line before a pause is collected', async () => {
  const cluster = await start({ time: 'real' });
  await cluster.clock.pause();
  await run(cluster, 'web', 'sleep 5; echo last');
  await cluster.clock.advance('10s');
  await eventually('the line is found', async () => (await tail(cluster, 1))[0] === 'last');
});

it('a collector is unhealthy while its disk is full, and has all lines afterwards', async () => {
  const cluster = await start();
  const { bus, subjects } = await cluster.connect('status');
  const status = async () =>
    statusv1.StatusResponse.decode(
      await cluster.settle(bus.request(subjects.status('log-collector', 'node-1'), new Uint8Array())),
    );
  await run(cluster, 'counter', 'for n in $(seq 100); do echo $n; sleep 1; done');
  await cluster.time.advance('30s');
  cluster.disk(collector).fillUp();
  await cluster.time.advance('1m');
  expect((await status()).checks.filter(({ healthy }) => !healthy)).toMatchObject([
    { message: expect.stringContaining('space') },
  ]);
  cluster.disk(collector).freeUp();
  await cluster.time.advance('1m');
  expect((await status()).healthy).toBe(true);
  expect(await tail(cluster, 200)).toEqual(Array.from({ length: 100 }, (_, at) => String(at + 1)));
});

it('a query counts back by a string or by milliseconds', async () => {
  const cluster = await start({});
  await run(cluster, 'web', 'echo early; sleep 60; echo late');
  await cluster.waitForLog({ text: 'late' });
  await cluster.time.advance('1s');
  const found = async (range: Parameters<typeof cluster.searchLogs>[0]) =>
    (await cluster.searchLogs({ pod: 'web', ...range })).lines.map(({ message }) => message);
  for (const ago of ['30s', 30_000]) {
    expect(await found({ since: ago })).toEqual(['late']);
    expect(await cluster.waitForLog({ pod: 'web', until: ago })).toMatchObject({ message: 'early' });
  }
  expect(await found({ since: 0 })).toEqual([]);
  await expect(found({ since: -1 })).rejects.toThrow('is not a point in time');
});
