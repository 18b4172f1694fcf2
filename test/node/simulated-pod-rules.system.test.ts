import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { CustomResourceDefinition, Job, Pod, type SimulatedPodRuleSpec } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

describe('SimulatedPodRules', () => {
  let cluster: TestCluster;
  beforeEach(async () => {
    cluster = await startQuietCluster();
  });
  afterEach(() => cluster.close());

  const key = (name: string) => ({ namespace: 'default', name });
  const create = (name: string, container: object = {}, spec: object = {}) =>
    cluster.apply({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, labels: { app: name } },
      spec: { containers: [{ name: 'main', image: `${name}:1`, ...container }], ...spec },
    });
  const after = async (time: string, name: string) => {
    await cluster.time.advance(time);
    return (await cluster.api.get(Pod, key(name)))?.status.containerStatuses?.[0];
  };

  it('have no CRD in a test cluster that uses none', async () => {
    expect((await cluster.api.list(CustomResourceDefinition)).items).toEqual([]);
  });

  it('have their CRD from the start in a cluster with add-ons, as in orrery up', async () => {
    await cluster.close();
    cluster = await startQuietCluster({ addOns: true });
    await create('db');
    const spec = { match: { image: 'db' }, ready: false };
    await cluster.apply({
      apiVersion: 'simulation.orrery.dev/v1',
      kind: 'SimulatedPodRule',
      metadata: { name: 'down' },
      spec,
    });
    expect(await after('5s', 'db')).toMatchObject({ ready: false, state: { running: {} } });
  });

  it('make a running pod unready without restarting it, with or without probes, until the rule is removed', async () => {
    const probe = { httpGet: { port: 80 }, periodSeconds: 1 };
    await create('db', { readinessProbe: probe, livenessProbe: probe });
    await create('plain');
    await create('other');
    expect(await after('5s', 'db')).toMatchObject({ ready: true });
    const labelSelector = { matchExpressions: [{ key: 'app', operator: 'In', values: ['db', 'plain'] }] };
    const rule = await cluster.simulate({ match: { labelSelector }, ready: false });
    expect(await after('1s', 'plain')).toMatchObject({ ready: false });
    expect(await after('1m', 'db')).toMatchObject({ ready: false, restartCount: 0 });
    expect(await after('0s', 'other')).toMatchObject({ ready: true });
    await rule.remove();
    expect(await after('1s', 'db')).toMatchObject({ ready: true });
    expect(await after('0s', 'plain')).toMatchObject({ ready: true });
    expect((await cluster.api.get(Pod, key('db')))?.metadata.annotations).toBeUndefined();
  });

  it.each([
    { startDelay: '20s', readyAfter: '30s' },
    { startDelay: 20_000, readyAfter: 30_000, exitAfter: 30 * 86_400_000, stopDelay: 0, logEvery: 1_500.5 },
  ])('delay the start and the readiness of a new pod by %j', async (durations) => {
    await cluster.simulate({ match: { image: 'docker.io/library/db' }, ...durations });
    await create('db');
    expect((await after('19s', 'db'))?.state?.running).toBeUndefined();
    expect(await after('30s', 'db')).toMatchObject({ ready: false, state: { running: {} } });
    expect(await after('2s', 'db')).toMatchObject({ ready: true });
  });

  it.each<[string, Partial<SimulatedPodRuleSpec>, object]>([
    ['an exit code', { exitCode: 3, exitAfter: '2s' }, { exitCode: 3, reason: 'Error' }],
    ['an OOM kill', { oomKilled: true }, { exitCode: 137, reason: 'OOMKilled' }],
    ['more memory than its limit', { usage: { memory: '65Mi' } }, { exitCode: 137, reason: 'OOMKilled' }],
    ['a failing liveness probe', { live: false }, { exitCode: 0 }],
    ['an HTTP error', { http: [{ port: 80, path: '/live*', status: 503 }] }, { exitCode: 0 }],
  ])('crash a running container with %s, and let it recover', async (_what, behaviour, terminated) => {
    const livenessProbe = { httpGet: { port: 80, path: '/livez' }, periodSeconds: 1 };
    await create('db', { livenessProbe, resources: { limits: { memory: '64Mi' } } });
    expect(await after('1m', 'db')).toMatchObject({ restartCount: 0 });
    const rule = await cluster.simulate({ match: { name: 'd*' }, ...behaviour });
    const crashed = await after('30s', 'db');
    expect(crashed?.restartCount).toBeGreaterThan(0);
    expect(crashed?.lastState?.terminated).toMatchObject(terminated);
    await rule.remove();
    const { restartCount } = (await after('2m', 'db')) ?? {};
    expect(await after('10m', 'db')).toMatchObject({ ready: true, restartCount });
  });

  it('select by any owner, and crash only as often as they say', async () => {
    const deployment = (name: string) => ({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: {
        selector: { matchLabels: { app: name } },
        template: { metadata: { labels: { app: name } }, spec: { containers: [{ name: 'main', image: 'web' }] } },
      },
    });
    await cluster.simulate({ match: { owner: { kind: 'Deployment', name: 'shop' } }, crashes: 2 });
    await cluster.apply([deployment('shop'), deployment('blog')]);
    await cluster.time.advance('5m');
    const { items } = await cluster.api.list(Pod);
    expect(items.map(({ metadata, status }) => [metadata.labels?.app, status.containerStatuses?.[0]])).toMatchObject([
      ['blog', { restartCount: 0, ready: true }],
      ['shop', { restartCount: 2, ready: true }],
    ]);
  });

  it('hold a Job until a later rule fails it, or the rule is removed', async () => {
    const job = (name: string) => ({
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name },
      spec: {
        backoffLimit: 0,
        template: { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: name }] } },
      },
    });
    await cluster.simulate({ match: { owner: { kind: 'Job' } }, allowSimulated: true });
    const hold = await cluster.simulate({ match: { owner: { kind: 'Job' } }, exitAfter: 'never' });
    await cluster.apply([job('backup'), job('migrate')]);
    await cluster.time.advance('10m');
    expect((await cluster.api.list(Job)).items.map(({ status }) => status.active)).toEqual([1, 1]);
    await cluster.simulate({ match: { image: 'backup' }, exitCode: 2, exitAfter: '0s' });
    await cluster.waitFor(Job, key('backup'), (found) => found?.status.failed === 1);
    await hold.remove();
    await cluster.waitFor(Job, key('migrate'), (found) => found?.status.succeeded === 1);
  });

  it('give a running container log lines and usage, and respond to probes and to other pods', async () => {
    const ports = [{ name: 'http', containerPort: 8080 }];
    await create('db', { ports, readinessProbe: { exec: { command: ['sh', '-c', 'exec pg_isready -q'] } } });
    const spec = { selector: { app: 'db' }, ports: [{ port: 80, targetPort: 'http' }] };
    await cluster.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'db' }, spec });
    await cluster.time.advance('5s');
    await cluster.simulate({
      match: { image: 'db' },
      logs: ['promoted'],
      usage: { cpu: '250m', memory: '100Mi' },
      http: [{ port: 8080, path: '/role', body: 'primary' }],
    });
    await cluster.time.advance('1s');
    await create(
      'client',
      { command: ['sh', '-c', '[ $(curl -s db/role) = primary ] && exit 42'] },
      { restartPolicy: 'Never' },
    );
    expect(await after('5s', 'client')).toMatchObject({ state: { terminated: { exitCode: 42 } } });
    expect(await cluster.logs(key('db'))).toMatch(/\npromoted\n$/);
    await cluster.simulate({ match: {}, exec: [{ command: 'pg_isready', exitCode: 2 }] });
    expect(await after('1m', 'db')).toMatchObject({ ready: false, restartCount: 0 });
  });

  it("yield to the pod's own annotations, which also take effect on a running pod", async () => {
    await create('db', {}, { restartPolicy: 'Never' });
    await cluster.simulate({ match: {}, exitCode: 1, exitAfter: '1h' });
    expect(await after('1m', 'db')).toMatchObject({ ready: true });
    const annotations = { 'simulation.orrery.dev/main.exit-code': '9', 'simulation.orrery.dev/main.exit-after': '1s' };
    await cluster.apply({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'db', labels: { app: 'db' }, annotations },
      spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'db:1' }] },
    });
    expect(await after('5s', 'db')).toMatchObject({ state: { terminated: { exitCode: 9 } } });
  });

  it('are kept by an API server that starts again', async () => {
    await create('db');
    const rule = await cluster.simulate({ match: {}, ready: false });
    expect(await after('5s', 'db')).toMatchObject({ ready: false });
    await cluster.crash('apiserver-1');
    await cluster.start('apiserver-1');
    await rule.remove();
    expect(await after('30s', 'db')).toMatchObject({ ready: true });
  });

  it('are refused with the wrong field named', async () => {
    const refusals: [object, RegExp][] = [
      [{ match: { imgae: 'db' } }, /imgae/],
      [{ ready: false }, /spec\.match: Required/],
      [{ match: {}, exitAfter: '3 seconds' }, /spec\.exitAfter/],
      [{ match: {}, usage: { memory: 'lots' } }, /spec\.usage\.memory/],
      [{ match: { labelSelector: { matchLabels: { 'a b': 'c' } } } }, /spec\.match\.labelSelector/],
      [{ match: {}, logs: ['x'.repeat(40_000)] }, /32768/],
    ];
    for (const [spec, message] of refusals)
      await expect(cluster.simulate(spec as SimulatedPodRuleSpec)).rejects.toThrow(message);
  });

  it('refuse a pod whose rules do not fit into its annotations', async () => {
    for (let count = 0; count < 5; count++)
      await cluster.simulate({ match: {}, exec: [{ command: 'dump', stdout: 'x'.repeat(30_000) }] });
    await expect(create('db')).rejects.toThrow('its SimulatedPodRules come to more than 131072 bytes');
  });
});
