import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap, codeOf, Node, Pod } from '@orrery/api/objects';
import { BusApiClient } from '@orrery/client';
import { defineKind, field } from '@orrery/operator';
import { type ChaosFault, startCluster, type TestCluster } from '@orrery/testing';
import { printedFaultWarnings } from '../../support/printed-fault-warnings.ts';

/** It shares its names with a built-in kind, as in kubebuilder's tutorial. */
const CronJob = defineKind({
  group: 'batch.example.org',
  kind: 'CronJob',
  shortNames: ['mine'],
  spec: {},
  status: { runs: field.integer() },
});
const key = { namespace: 'default', name: 'a' };
const faults = '/apis/control.orrery.dev/v1/faults';
const printed = printedFaultWarnings();
let cluster: TestCluster;
let api: BusApiClient;

beforeAll(async () => {
  cluster = await startCluster();
  await cluster.apply([
    { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', ...CronJob.definition },
    { apiVersion: 'batch.example.org/v1', kind: 'CronJob', metadata: key, spec: {} },
    { apiVersion: 'v1', kind: 'Pod', metadata: key, spec: { containers: [{ name: 'web', image: 'web' }] } },
  ]);
  const { bus, subjects, host } = await cluster.connect('writer');
  api = new BusApiClient(bus, subjects, 'system:admin', { timers: host.timers, attemptsMax: 1 });
});
afterAll(() => cluster.close());

/** The requests that fail under the fault, which has to count them. */
async function failuresUnder(fault: ChaosFault): Promise<string[]> {
  const object = await cluster.waitFor(CronJob, key, Boolean);
  const updateStatus = async () => object && api.updateStatus(CronJob, object);
  const requests: Record<string, () => Promise<unknown>> = {
    other: () => api.list(ConfigMap, { namespace: 'kube-public' }),
    get: () => api.get(CronJob, key),
    getStatus: () => api.getSubresource(CronJob, key, 'status'),
    update: async () => object && api.update(CronJob, object),
    status: updateStatus,
    statusAgain: updateStatus,
  };
  const injected = await cluster.chaos.inject(fault);
  const failed: string[] = [];
  for (const [name, send] of Object.entries(requests))
    if ((await cluster.settle(send().catch(codeOf))) === 500) failed.push(name);
  expect(await injected.end()).toMatchObject([{ strikes: failed.length }]);
  expect(injected.warnings).toEqual(failed.length > 0 ? [] : [expect.stringContaining('never struck')]);
  expect(printed).toEqual(injected.warnings);
  return failed;
}

describe.each([{ user: 'system:admin' }, { service: 'apiserver' }])('a fault for %j', (aim) => {
  it.each(['cronjobs', 'cronjob', 'CronJob', 'mine', 'cronjobs.batch.example.org', 'CronJob.v1.batch.example.org'])(
    'fails the next status update of %s',
    async (name) => {
      const fault = { kind: 'api-error', resource: `${name}/status`, verb: 'update', count: 1, ...aim } as const;
      expect(await failuresUnder(fault)).toEqual(['status']);
    },
  );

  it.each<[Partial<ChaosFault>, string[]]>([
    [{ resource: 'cronjobs' }, ['get', 'getStatus', 'update', 'status', 'statusAgain']],
    [{ resource: 'cronjobs.batch' }, []],
    [{ resource: 'mine', subresource: 'status', count: 2 }, ['getStatus', 'status']],
    [{ resource: 'mine', verb: 'patch,get' }, ['get', 'getStatus']],
    [{ resource: 'cm', verb: 'list', namespace: 'kube-public' }, ['other']],
    [{ resource: 'cm', namespace: 'default' }, []],
  ])('with %j fails %j', async (fields, failed) => {
    expect(await failuresUnder({ kind: 'error', ...aim, ...fields })).toEqual(failed);
  });
});

it.each([
  ['default', true],
  ['kube-public', false],
])("a fault of a service's watch in the namespace %s strikes: %s", async (namespace, strikes) => {
  const fault = await cluster.chaos.inject({
    kind: 'stale-cache',
    service: 'scheduler',
    resource: 'po.v1',
    namespace,
    duration: '2s',
  });
  await cluster.settle(api.patch(Pod, key, { type: 'merge', body: { metadata: { labels: { namespace } } } }));
  expect((await fault.over()).some((round) => round.strikes > 0)).toBe(strikes);
});

describe('a target that does not exist', () => {
  it.each<[Partial<ChaosFault>, RegExp]>([
    [{ instance: 'scheduler', after: '1m' }, /no instance "scheduler"; there are .*scheduler-1/],
    [{ node: 'node-2', after: '1m' }, /no node "node-2"; there are node-1$/],
    [{ nodeLabels: 'zone=b' }, /there are .*kubelet-node-1/],
    [{ podLabels: 'app=b' }, /there are a$/],
    [{ pod: 'a', container: 'db' }, /there are a \(web\)$/],
  ])('%j is an error that lists the candidates', async (aim, message) => {
    const spec = { kind: 'kill', ...aim } as const;
    await expect(cluster.chaos.inject(spec)).rejects.toThrow(message);
    const { body } = await cluster.settle(cluster.raw.post(faults, { metadata: { name: 'absent' }, spec }));
    expect(body.message).toMatch(message);
  });

  it('warns if that shows only in a later round', async () => {
    await cluster.chaos.inject({ kind: 'kill', pod: 'b', after: 1_000 });
    await cluster.time.advance('2s');
    expect(printed).toEqual([expect.stringContaining('failed: no pod in the namespace default')]);
  });
});

describe('a fault that never strikes', () => {
  const idle = { kind: 'lost-response', user: 'nobody', duration: '1s' } as const;
  const warning = 'the fault "lost-response user=nobody duration=1s" never struck';

  it('warns in the status of its Fault, and in a header', async () => {
    await cluster.settle(cluster.raw.post(faults, { metadata: { name: 'idle' }, spec: idle }));
    expect(await cluster.settle(cluster.raw.request('DELETE', `${faults}/idle`))).toMatchObject({
      body: { status: { strikes: 0, warnings: [warning] } },
      warnings: [warning],
    });
  });

  it('makes an experiment inconclusive whose other faults strike, unless that is not strict', async () => {
    const others = (['clock-skew', 'freeze'] as const).map((kind) => ({ kind, service: 'scheduler', duration: '1s' }));
    const run = (more = {}) =>
      cluster.chaos.run({
        metadata: { name: 'idle' },
        spec: { question: '?', faults: [idle, ...others], probes: [{ kind: 'nodes' }], ...more },
      });
    const { verdict, reason } = await run();
    expect([verdict, reason]).toEqual(['Inconclusive', expect.stringMatching(/never struck .*strict: false/)]);
    const result = await run({ strict: false });
    expect(result).toMatchObject({ verdict: 'Passed', warnings: [warning] });
    expect(printed).toEqual([warning, warning]);
    expect(await cluster.chaos.report(result)).toContain('never struck');
  });

  it('warns at once if its resource is unknown', async () => {
    const fault = await cluster.chaos.inject({ ...idle, resource: 'cronjbos' });
    expect(printed).toEqual([expect.stringContaining('"cronjbos" is taken as a plural')]);
    await fault.end();
  });
});

describe('the strikes of a fault are unknown', () => {
  const lag = { kind: 'stale-cache', service: 'scheduler', resource: 'pods' } as const;
  const unknown = expect.stringContaining('has an unknown number of strikes');

  it.each(['restarted', 'down'])('if its instance is %s at the end', async (state) => {
    const fault = await cluster.chaos.inject({ ...lag, duration: '10m' });
    await cluster.settle(api.patch(Pod, key, { type: 'merge', body: { metadata: { labels: { state } } } }));
    await cluster.time.advance('2s');
    expect((await cluster.chaos.active())[0]?.strikes).toBeGreaterThan(0);
    await cluster.crash('scheduler-1');
    if (state === 'restarted') await cluster.start('scheduler-1');
    expect(await fault.end()).toMatchObject([{ strikes: 0, isLowerBound: true }]);
    expect(printed).toEqual([unknown]);
    await cluster.start('scheduler-1');
  });

  it('in an experiment that kills its instance, with durations in milliseconds', async () => {
    const result = await cluster.chaos.run({
      metadata: { name: 'forgotten' },
      spec: {
        question: '?',
        faults: [
          { ...lag, duration: 5_000 },
          { kind: 'kill', service: 'scheduler', after: 1_000 },
        ],
        changes: [{ after: 500, apply: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'late' } } }],
        probes: [{ kind: 'nodes', tolerate: 2_000 }],
        interval: 500,
        recovery: 60_000,
      },
    });
    expect(result).toMatchObject({ warnings: [unknown], probes: [{ tolerance: 2_000 }] });
    expect(await cluster.chaos.report(result)).toContain('0 or more struck');
  });
});

it('warns of a selected node that the fault cannot strike', async () => {
  const metadata = { name: 'foreign', labels: { 'kubernetes.io/os': 'linux' } };
  await cluster.apply([{ apiVersion: 'v1', kind: 'Node', metadata }]);
  const fault = await cluster.chaos.inject({ kind: 'clock-skew', nodeLabels: 'kubernetes.io/os=linux', offset: '1ms' });
  await fault.end();
  await cluster.settle(api.delete(Node, { namespace: '', name: metadata.name }));
  expect(printed).toEqual([expect.stringContaining('strikes fewer targets than it selected: foreign has no')]);
});
