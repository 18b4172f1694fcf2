import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Job, Pod } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

describe('programs that a simulated node does not know', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster({ runStrict: false });
  });
  afterAll(() => cluster.close());

  const key = (name: string) => ({ namespace: 'default', name });
  const sh = (script: string) => ['sh', '-c', script];
  const create = (name: string, container: object, spec: object = {}, metadata: object = {}) =>
    cluster.apply({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, ...metadata },
      spec: { containers: [{ name: 'app', image: 'example.org/till:1', ...container }], ...spec },
    });
  const statusOf = async (name: string) => (await cluster.api.get(Pod, key(name)))?.status.containerStatuses?.[0];
  const ended = async (name: string) =>
    (await cluster.waitFor(Pod, key(name), (pod) => /Succeeded|Failed/.test(pod?.status.phase ?? '')))?.status;
  const exec = (...command: string[]) => ({ exec: { command }, periodSeconds: 2 });

  it.each([
    ['wrapper', { command: sh('echo starting; exec till-server --port 80') }],
    ['script-file', { command: ['/bin/bash', '/app/start.sh'] }],
    ['tail', { command: sh('tail -f /dev/null') }],
    ['entrypoint-arguments', { args: ['install', '--wait'] }],
    ['probes', { readinessProbe: exec('pg_isready'), livenessProbe: exec(...sh('[ "$(cli ping)" = PONG ]')) }],
    ['marker-file', { readinessProbe: exec('cat', '/tmp/ready') }],
    ['hook', { lifecycle: { postStart: { exec: { command: sh('until cli ping; do sleep 1; done; cli join') } } } }],
  ])('run and stay ready: %s', async (name, container) => {
    await create(name, container);
    await cluster.time.advance('2m');
    expect(await statusOf(name)).toMatchObject({ ready: true, restartCount: 0, state: { running: {} } });
  });

  it('follow the annotation ready-after in an exec probe, but not in a hook', async () => {
    const annotations = { 'simulation.orrery.dev/app.ready-after': '30s' };
    const lifecycle = { postStart: { exec: { command: ['warm-up'] } } };
    await create('slow', { readinessProbe: exec('pg_isready'), lifecycle }, {}, { annotations });
    await cluster.time.advance('20s');
    expect(await statusOf('slow')).toMatchObject({ ready: false, restartCount: 0, state: { running: {} } });
    await cluster.time.advance('20s');
    expect(await statusOf('slow')).toMatchObject({ ready: true });
  });

  it('let an init container wait for a Service for as long as that has no pod', async () => {
    const wait = { name: 'wait', image: 'busybox', command: sh('until nc -z ledger 5432; do sleep 1; done') };
    const spec = { selector: { app: 'ledger' }, ports: [{ port: 5432 }] };
    await cluster.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'ledger' }, spec });
    await create('waits', {}, { initContainers: [wait] });
    await cluster.time.advance('30s');
    expect(await statusOf('waits')).toMatchObject({ state: { waiting: { reason: 'PodInitializing' } } });
    await create('ledger', {}, {}, { labels: { app: 'ledger' } });
    await cluster.time.advance('5s');
    expect(await statusOf('waits')).toMatchObject({ ready: true });
  });

  it('succeed in a Job and in a hook pod of Helm', async () => {
    const containers = [{ name: 'c', image: 'busybox', command: sh('for i in 1 2 3; do migrate $i; done') }];
    const template = { spec: { restartPolicy: 'Never', containers } };
    await cluster.apply({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'counts' }, spec: { template } });
    expect(
      (await cluster.waitFor(Job, key('counts'), (job) => job?.status.succeeded === 1))?.status.failed,
    ).toBeUndefined();
    await create('chart-test', {}, { restartPolicy: 'Never' }, { annotations: { 'helm.sh/hook': 'test' } });
    expect(await ended('chart-test')).toMatchObject({ phase: 'Succeeded' });
  });

  it('do not hide the failure of a mounted script that is understood, which reads what an init container wrote', async () => {
    const data = { 'run.sh': '#!/bin/sh\ncat /temp/reason > /dev/termination-log\nexit 7\n' };
    await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'scripts' }, data });
    const volumes = [
      { name: 'scripts', configMap: { name: 'scripts', defaultMode: 0o755 } },
      { name: 'temp', emptyDir: {} },
    ];
    const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
    const init = { name: 'init', image: 'busybox', command: sh('printf full > /temp/reason'), volumeMounts };
    const spec = { restartPolicy: 'Never', volumes, initContainers: [init] };
    await create('fails', { command: ['/scripts/run.sh'], volumeMounts }, spec);
    expect((await ended('fails'))?.containerStatuses?.[0]?.state?.terminated).toMatchObject({
      exitCode: 7,
      message: 'full',
    });
  });

  it('restart a container whose script removes the file that its liveness probe reads', async () => {
    const command = sh('touch /tmp/healthy; sleep 30; rm -f /tmp/healthy; sleep 600');
    await create('marker', { command, livenessProbe: exec('cat', '/tmp/healthy') });
    await cluster.time.advance('25s');
    expect(await statusOf('marker')).toMatchObject({ restartCount: 0 });
    // The script ignores SIGTERM, so its grace period passes too.
    await cluster.time.advance('55s');
    expect(await statusOf('marker')).toMatchObject({ restartCount: 1 });
  });
});
