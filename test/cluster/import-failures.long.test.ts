/** @ordered */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { ConfigMap, Event, Node, Pod, SimulatedPodRule } from '@orrery/api';
import { ClusterSnapshot, type TestCluster } from '@orrery/testing';
import { asList, foreignDeployments, foreignObject, type Json, nodeName } from '../support/foreign-dump.ts';
import { startQuietCluster } from '../support/quiet-cluster.ts';

jest.setTimeout(120_000);

const namespace = 'shop';
const [began, ended] = ['2031-05-01T09:50:00Z', '2031-05-01T09:51:00Z'];
const probe = { exec: { command: ['sh', '-c', 'test "$TOKEN" = hunter2'] }, periodSeconds: 20 };
const crashed = (exitCode: number, reason = 'Error') => ({
  state: { waiting: { reason: 'CrashLoopBackOff' } },
  lastState: { terminated: { exitCode, reason, startedAt: began, finishedAt: ended } },
});
const waiting = (reason: string, message?: string) => ({
  state: { waiting: { reason, message } },
  containerID: undefined,
  restartCount: 0,
});

interface Case {
  readonly container?: Json;
  readonly status?: Json;
  readonly event?: readonly [reason: string, message: string];
  readonly unschedulable?: string;
  /** In the diagnosis. */
  readonly cause?: RegExp;
}

/** Each is a Deployment with one pod. */
const cases: Record<string, Case> = {
  healthy: { container: { readinessProbe: probe, livenessProbe: probe } },
  crash: { status: crashed(3), cause: /code 3/ },
  oom: { status: crashed(137, 'OOMKilled'), cause: /OOM|memory/ },
  liveness: {
    container: { livenessProbe: probe },
    status: crashed(137),
    event: ['Unhealthy', 'Liveness probe failed: deadlock'],
    cause: /liveness.*deadlock/,
  },
  early: {
    container: { livenessProbe: { ...probe, initialDelaySeconds: 300 } },
    status: crashed(2),
    event: ['Unhealthy', 'Liveness probe failed: once'],
    cause: /exited with code 2/,
  },
  unready: {
    container: { readinessProbe: probe },
    status: {},
    event: ['Unhealthy', 'Readiness probe failed: no quorum'],
    cause: /readiness.*no quorum/,
  },
  pull: {
    status: waiting('ImagePullBackOff', 'Back-off pulling image "web:1"'),
    event: ['Failed', 'Failed to pull image "web:1": 401 Unauthorized'],
    cause: /pull.*401 Unauthorized/,
  },
  sandbox: {
    status: waiting('ContainerCreating'),
    event: ['FailedCreatePodSandBox', 'Failed to create pod sandbox: no IP left'],
    cause: /no IP left/,
  },
  config: {
    container: { envFrom: [{ configMapRef: { name: 'flags' } }] },
    status: waiting('CreateContainerConfigError', 'configmap "flags" not found'),
    cause: /ConfigMap .*flags/,
  },
  pending: { unschedulable: '0/2 nodes are available: 2 Insufficient cpu.', cause: /cpu/i },
};
const names = Object.keys(cases);
const podOf = (name: string) => ({ namespace, name: `web${names.indexOf(name)}-7d4b9c-0` });

function brokenCluster(): Json[] {
  const objects: Json[] = JSON.parse(JSON.stringify(foreignDeployments(1, names.length, 1)));
  for (const [name, { container, status, event, unschedulable }] of Object.entries(cases)) {
    const pod = objects.find(({ metadata }) => metadata.name === podOf(name).name) ?? {};
    Object.assign(pod.spec.containers[0], container);
    if (status) Object.assign(pod.status.containerStatuses[0], { ready: false }, status);
    if (status?.restartCount === 0) pod.status.phase = 'Pending';
    const involvedObject = { kind: 'Pod', ...podOf(name), uid: pod.metadata.uid, fieldPath: 'spec.containers{web}' };
    if (event)
      objects.push(
        foreignObject(
          'v1',
          'Event',
          name,
          { type: 'Warning', reason: event[0], message: event[1], involvedObject },
          { namespace },
        ),
      );
    if (!unschedulable) continue;
    delete pod.spec.nodeName;
    pod.status = {
      phase: 'Pending',
      qosClass: 'Burstable',
      conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: unschedulable }],
    };
  }
  const conditions = [{ type: 'Ready', status: 'False', reason: 'KubeletNotReady', message: 'PLEG is not healthy' }];
  return [...objects, foreignObject('v1', 'Node', nodeName(1), { status: { conditions } })];
}

let cluster: TestCluster;
const statusOf = async (name: string) => {
  const { items } = await cluster.api.list(Pod, { namespace, labelSelector: `app=web${names.indexOf(name)}` });
  return items[0]?.status.containerStatuses?.[0];
};

beforeAll(async () => {
  const directory = mkdtempSync(join(tmpdir(), 'orrery-import-'));
  const logs = join(directory, 'cluster-resources/pods/logs', namespace, podOf('crash').name);
  mkdirSync(logs, { recursive: true });
  writeFileSync(join(logs, 'web-previous.log'), 'starting\npanic: no ledger\n');
  writeFileSync(join(directory, 'all.json'), asList(brokenCluster()));
  const from = ClusterSnapshot.fromDump(directory);
  rmSync(directory, { recursive: true });
  cluster = await startQuietCluster({ from });
  // As after an hour, when the imported Events have expired.
  for (const name of names) if (cases[name]?.event) await cluster.api.delete(Event, { namespace, name });
  await cluster.time.advance('4m');
});
afterAll(() => cluster?.close());

describe('minutes after the import of a broken cluster', () => {
  it.each(names.slice(1))('the case %s has the cause of the original', async (name) => {
    const { problems } = await cluster.problems({ namespace });
    const problem = problems.find(({ affected }) => affected.some((one) => one.name === podOf(name).name));
    const { sentence = '', evidence = [] } = problem?.diagnosis ?? {};
    expect(`${sentence} ${evidence.map(({ text }) => text).join(' ')}`).toMatch(cases[name]?.cause ?? /^$/);
    expect(sentence).not.toContain('0-imported');
  });

  it('a healthy pod is ready, although its probes need the real Secret', async () => {
    expect(await statusOf('healthy')).toMatchObject({ ready: true, restartCount: 3 });
  });

  it('a node is not Ready for the same reason', async () => {
    const node = await cluster.api.get(Node, { namespace: '', name: nodeName(1) });
    expect(node?.status.conditions?.find(({ type }) => type === 'Ready')).toMatchObject({
      status: 'False',
      message: 'PLEG is not healthy',
    });
  });

  it('a crash has its log, and repeats in a replacement', async () => {
    expect(await cluster.logs(podOf('crash'))).toMatch(/panic: no ledger\n$/);
    await cluster.api.delete(Pod, podOf('crash'));
    await cluster.time.advance('1m');
    expect((await statusOf('crash'))?.lastState?.terminated?.exitCode).toBe(3);
  });

  it('every failure can be repaired', async () => {
    for (const { metadata } of (await cluster.api.list(SimulatedPodRule)).items)
      await cluster.api.delete(SimulatedPodRule, { namespace: '', name: metadata.name });
    await cluster.api.create(ConfigMap, { metadata: { namespace, name: 'flags' } });
    const body = {
      metadata: { annotations: { 'orrery.dev/imported-pending': null, 'orrery.dev/imported-conditions': null } },
    };
    await cluster.api.patch(Pod, podOf('pending'), { type: 'merge', body });
    await cluster.api.patch(Node, { namespace: '', name: nodeName(1) }, { type: 'merge', body });
    // Their probes need the real Secret after a restart; their templates have none.
    for (const name of ['liveness', 'early']) await cluster.api.delete(Pod, podOf(name));
    await cluster.time.advance('6m');
    for (const name of names) expect([name, (await statusOf(name))?.ready]).toEqual([name, true]);
    expect((await cluster.problems()).text).not.toContain('PLEG');
  });
});
