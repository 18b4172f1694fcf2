import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api';
import { readyExperiment } from '@orrery/chaos';
import type { ChaosFault, TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../../support/quiet-cluster.ts';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startQuietCluster({ nodes: 2 });
});
afterEach(() => cluster.close());

const key = (name: string) => ({ namespace: 'default', name });
const statusOf = async (name: string) => (await cluster.api.get(Pod, key(name)))?.status.containerStatuses?.[0];

describe('a fault of simulated pods', () => {
  const probing = (command: string) => ({
    readinessProbe: { periodSeconds: 1, exec: { command: command.split(' ') } },
  });
  const pod = (name: string, fields: object) => ({
    ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: name } } },
    spec: { containers: [{ name: 'main', image: 'app', ...fields }] },
  });
  const readiness = async () => {
    await cluster.time.advance('10s');
    return Promise.all(['server', 'client', 'resolver'].map(async (name) => (await statusOf(name))?.ready));
  };

  beforeEach(async () => {
    const spec = { selector: { app: 'server' }, ports: [{ port: 80 }] };
    await cluster.apply([
      { apiVersion: 'v1', kind: 'Service', metadata: { name: 'server' }, spec },
      pod('server', { readinessProbe: { periodSeconds: 1, tcpSocket: { port: 80 } } }),
      pod('client', { ...probing('nc -z server 80'), resources: { limits: { memory: '64Mi' } } }),
      pod('resolver', probing('nslookup server')),
    ]);
    expect(await readiness()).toEqual([true, true, true]);
  });

  it.each<[ChaosFault['kind'], string, boolean[]]>([
    ['cut', 'server', [false, false, true]],
    ['cut', 'client', [true, false, true]],
    ['dns-error', 'resolver', [true, true, false]],
  ])('%s of the %s lasts until its end [1 of faults]', async (kind, name, expected) => {
    const fault = await cluster.chaos.inject({ kind, pod: name, duration: '1m' });
    expect(await readiness()).toEqual(expected);
    expect(await cluster.chaos.active()).toMatchObject([{ strikes: 1 }]);
    expect(await fault.over()).toMatchObject([{ targets: [`default/${name}`], strikes: 1 }]);
    expect(await readiness()).toEqual([true, true, true]);
  });

  it('memory kills a container only above its limit [long]', async () => {
    await cluster.chaos.inject({ kind: 'memory', pod: 'client', megabytes: 40, duration: '5s' });
    await readiness();
    await cluster.chaos.inject({ kind: 'memory', pod: 'client', megabytes: 40 });
    await readiness();
    expect((await statusOf('client'))?.restartCount).toBe(0);
    await cluster.chaos.inject({ kind: 'memory', pod: 'client', megabytes: 40 });
    await readiness();
    expect(await statusOf('client')).toMatchObject({
      restartCount: 1,
      lastState: { terminated: { reason: 'OOMKilled' } },
    });
  });

  it('is rejected where it needs packets, and leaves nothing active', async () => {
    await expect(cluster.chaos.inject({ kind: 'lose', pod: 'server' })).rejects.toThrow(
      'simulated pods have no packets',
    );
    await expect(cluster.chaos.inject({ kind: 'dns-error', service: 'kubelet' })).rejects.toThrow(
      'needs pod or podLabels',
    );
    expect(await cluster.chaos.active()).toEqual([]);
  });
});

describe('an experiment', () => {
  const { spec: base } = readyExperiment('api-errors');
  const faults = [{ kind: 'clock', service: 'scheduler', duration: '3s' } as const];
  const experiment = (fields: object) => ({
    metadata: { name: 'trial' },
    spec: { question: '?', setup: base.setup, faults, probes: [{ kind: 'nodes' } as const], recovery: '3s', ...fields },
  });
  const scaled = { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec: { replicas: 9 } };

  it('patches single fields, and its report labels the marks and shows the tolerances [long]', async () => {
    const probes = [
      { kind: 'rollout', deployment: 'web' },
      { kind: 'nodes', tolerate: '7s' },
    ];
    const result = await cluster.chaos.run(experiment({ changes: [{ patch: scaled }], probes, recovery: '1m' }));
    expect([result.verdict, result.probes[0]?.answers.at(-1)?.message]).toEqual(['Passed', '9 replicas']);
    const page = await cluster.chaos.report(result);
    for (const text of ['>change: Deployment web<', '>event: Scheduled<', '<td>7s<td>did not fail', 'if it recovers'])
      expect(page).toContain(text);
    const { reason } = await cluster.chaos.run(experiment({ changes: [{ apply: scaled }] }));
    expect(reason).toContain('apply takes a whole object, and patch single fields');
  });

  it('runs a command without a shell, but not as an object unless allowed', async () => {
    const script = 'case $NAMESPACE in chaos-*) echo "got $1" >&2; [ "$1" = pass ];; esac';
    const withWord = (word: string) =>
      experiment({ probes: [{ kind: 'command', command: ['sh', '-c', script, 'sh', word] }] });
    expect((await cluster.chaos.run(withWord('pass'))).verdict).toBe('Passed');
    expect((await cluster.chaos.run(withWord('$(id)'))).reason).toContain('exit code 1: got $(id)');
    const missing = experiment({ probes: [{ kind: 'command', command: ['no-such-binary'] }] });
    expect((await cluster.chaos.run(missing)).reason).toContain('no-such-binary');

    const Experiment = await cluster.chaos.startController();
    await cluster.api.create(Experiment, withWord('pass'));
    const ended = await cluster.waitFor(
      Experiment,
      { namespace: '', name: 'trial' },
      (one) => one?.status?.finishedAt !== undefined,
    );
    expect([ended?.status?.phase, ended?.status?.reason]).toEqual([
      'Inconclusive',
      expect.stringContaining('--allow-commands'),
    ]);
  });

  it.each([
    ['up{a="b&c"} == 1', 'all probes held'],
    ['up == 0', 'the result is empty'],
    ['0', 'the result is 0'],
    ['up(', 'status 400: parse error'],
  ])('judges the Prometheus query %s', async (query, reason) => {
    const results: Record<string, object> = {
      'up{a="b&c"} == 1': { resultType: 'vector', result: [{ metric: {}, value: [1, '1'] }] },
      'up == 0': { resultType: 'vector', result: [] },
      0: { resultType: 'scalar', result: [1, '0'] },
    };
    const server = createServer((request, response) => {
      const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost');
      const data = pathname === '/prefix/api/v1/query' && results[searchParams.get('query') ?? ''];
      response.writeHead(data ? 200 : 400).end(JSON.stringify(data ? { data } : { error: 'parse error' }));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const probes = [
      { kind: 'prometheus', url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/prefix/`, query },
    ];
    const result = await cluster.chaos.run(experiment({ probes })).finally(() => server.close());
    expect(result.reason).toContain(reason);
  });
});
