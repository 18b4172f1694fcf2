import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { type Container, Node, Pod, type PodSpec, RuntimeClass } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { conditionOf, NodePods, script, startNode } from './node-pods.fixture.ts';

let cluster: TestCluster;
let pods: NodePods;
beforeAll(async () => {
  cluster = await startNode();
  pods = new NodePods(cluster);
});
afterEach(() => pods.deleteAll());
afterAll(() => cluster.close());

const image = 'hello:1';
const cpu = (amount: string) => ({ resources: { requests: { cpu: amount } } });
const memory = (amount: string) => ({ resources: { requests: { memory: amount }, limits: { memory: amount } } });
const key = (name: string) => ({ namespace: 'default', name });

describe('a resize', () => {
  async function resize(name: string, web: Partial<Container>) {
    await cluster.time.advance('1s');
    const body = { spec: { containers: [{ name: 'web', ...web }] } };
    await cluster.settle(cluster.api.patch(Pod, key(name), { type: 'strategic', body }, { subresource: 'resize' }));
    return pods.statusAfter('1s', name);
  }

  it.each([
    ['NotRequired', 0],
    ['RestartContainer', 1],
  ])('with policy %s takes %d restarts', async (restartPolicy, restartCount) => {
    await pods.create(
      'sized',
      { ...memory('64Mi'), resizePolicy: [{ resourceName: 'memory', restartPolicy }] },
      { restartPolicy: 'OnFailure' },
    );
    const status = await resize('sized', memory('96Mi'));
    expect(status).toMatchObject({
      phase: 'Running',
      observedGeneration: 2,
      containerStatuses: [{ restartCount, ...memory('96Mi') }],
    });
    expect(conditionOf(status, 'PodResizeInProgress')).toBeUndefined();
  });

  it('finds the limit of a pod raised to what it requests as a whole', async () => {
    const { spec } = await pods.create('whole', { resources: { limits: { cpu: '1' } } }, cpu('2'));
    expect(spec.resources).toEqual({ requests: { cpu: '2' }, limits: { cpu: '2' } });
  });

  it('is refused with its cause where the node could never give it', async () => {
    await pods.create('greedy', cpu('1'));
    await expect(resize('greedy', cpu('9'))).rejects.toMatchObject({
      status: {
        code: 403,
        message: `pods "greedy" is forbidden: node didn't have enough allocatable resources: cpu, requested: 9000, allocatable: 8000`,
        details: { name: 'greedy', causes: [{ reason: 'NodeCapacity' }] },
      },
    });
  });

  it('is refused on a node of another system, but not on one that names none', async () => {
    const label = (system: string | null) => {
      const body = { metadata: { labels: { 'kubernetes.io/os': system } } };
      return cluster.settle(cluster.api.patch(Node, { namespace: '', name: 'node-1' }, { type: 'merge', body }));
    };
    await pods.create('foreign', cpu('1'));
    await cluster.stop('kubelet-node-1');
    await label('windows');
    await expect(resize('foreign', cpu('9'))).rejects.toMatchObject({
      status: { details: { causes: [{ reason: 'UnsupportedPlatform' }] } },
    });
    await label(null);
    await resize('foreign', cpu('2'));
    await label('linux');
    await cluster.start('kubelet-node-1');
    expect((await pods.statusAfter('5s', 'foreign')).allocatedResources).toEqual({ cpu: '2' });
  });

  it('waits for room, also across a restart of the kubelet', async () => {
    await pods.create('other', cpu('6'));
    await pods.create('growing', cpu('1'));
    await resize('growing', cpu('4'));
    await pods.restartKubelet();
    const waiting = await pods.statusAfter('1s', 'growing');
    expect(conditionOf(waiting, 'PodResizePending')).toMatchObject({
      reason: 'Deferred',
      message: "Node didn't have enough resource: cpu, requested: 4000, used: 6000, capacity: 8000",
    });
    expect(waiting.allocatedResources).toEqual({ cpu: '1' });
    await resize('other', cpu('2'));
    const { status } = await pods.existing('growing');
    expect([conditionOf(status, 'PodResizePending'), status.resources]).toEqual([undefined, cpu('4').resources]);
  });

  it('does not set a memory limit below what is used', async () => {
    await pods.create('full', memory('64Mi'), {}, script({ 'web.memory-bytes': 50_000_000 }));
    const status = await resize('full', memory('32Mi'));
    expect(conditionOf(status, 'PodResizeInProgress')?.message).toContain(
      'memory limit (33554432) below current usage (50000000)',
    );
    expect(status.containerStatuses).toMatchObject([{ restartCount: 0, ...memory('64Mi') }]);
    expect(conditionOf(await resize('full', memory('60Mi')), 'PodResizeInProgress')).toBeUndefined();
  });
});

describe('admission', () => {
  it.each<[string, Partial<PodSpec>]>([
    ['NodeAffinity', { nodeSelector: { disk: 'ssd' } }],
    ['PodOSNotSupported', { os: { name: 'windows' } }],
    ['SysctlForbidden', { securityContext: { sysctls: [{ name: 'kernel/msgmax', value: '1' }] } }],
    ['OutOfcpu', cpu('9')],
  ])('refuses with %s', async (reason, spec) => {
    await pods.create('refused', {}, spec);
    expect(await pods.statusAfter('1s', 'refused')).toMatchObject({ phase: 'Failed', reason });
  });

  it('keeps a host port of all addresses from a pod that wants it on one', async () => {
    await pods.create('all', { ports: [{ containerPort: 80, hostPort: 80 }] });
    await pods.create('one', { ports: [{ containerPort: 80, hostPort: 80, hostIP: '127.0.0.2' }] });
    expect((await pods.statusAfter('1s', 'one')).reason).toBe('NodePorts');
  });

  it('does not count a pod that is gone from the API and still stopping', async () => {
    await pods.create('stubborn', cpu('8'), {}, script({ 'web.stop-after': 'never' }));
    await cluster.time.advance('1s');
    await pods.deleteAll();
    await pods.create('next', cpu('8'));
    expect((await pods.statusAfter('1s', 'next')).phase).toBe('Running');
  });

  it('ends as few pods as make room for a critical one', async () => {
    await pods.create('small', cpu('1'));
    await pods.create('large', cpu('6'));
    await pods.create('critical', cpu('4'), { priorityClassName: 'system-node-critical' });
    expect((await pods.statusAfter('1s', 'critical')).phase).toBe('Running');
    expect((await pods.existing('small')).status.phase).toBe('Running');
    expect((await pods.existing('large')).status).toMatchObject({ phase: 'Failed', reason: 'Preempting' });
  });

  it('counts the overhead of a runtime class', async () => {
    await cluster.settle(
      cluster.api.create(RuntimeClass, {
        metadata: { name: 'heavy' },
        handler: 'runc',
        overhead: { podFixed: { cpu: '250m' } },
      }),
    );
    await pods.create('heavy', cpu('1'), { runtimeClassName: 'heavy' });
    expect(await pods.statusAfter('1s', 'heavy')).toMatchObject({
      phase: 'Running',
      allocatedResources: { cpu: '1250m' },
    });
  });
});

describe('containers', () => {
  it('all begin again, init containers first, when a rule says so', async () => {
    const restartPolicyRules = [{ action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [42] } }];
    const containers = [
      { name: 'other', image },
      { name: 'web', image, restartPolicy: 'Never', restartPolicyRules },
    ];
    const crashOnce = script({ 'web.crashes': 1, 'web.exit-code': 42 });
    await pods.create(
      'rounds',
      {},
      { restartPolicy: 'Never', initContainers: [{ name: 'init', image }], containers },
      crashOnce,
    );
    const again = { restartCount: 1, ready: true };
    expect(await pods.statusAfter('20s', 'rounds')).toMatchObject({
      phase: 'Running',
      initContainerStatuses: [again],
      containerStatuses: [again, again],
    });
  });

  it('are told of one by one where they are slow to start', async () => {
    const containers = ['a', 'b'].map((name) => ({ name, image }));
    await pods.create('slow', {}, { containers }, script({ 'a.start-after': '2s', 'b.start-after': '20s' }));
    expect((await pods.statusAfter('5s', 'slow')).containerStatuses).toMatchObject([
      { ready: true },
      { state: { waiting: { reason: 'ContainerCreating' } } },
    ]);
    expect((await pods.statusAfter('20s', 'slow')).phase).toBe('Running');
  });

  it('wait for the postStart hook of the one before', async () => {
    const containers = [
      { name: 'a', image, lifecycle: { postStart: { sleep: { seconds: 5 } } } },
      { name: 'b', image },
    ];
    await pods.create('hooked', {}, { containers });
    expect((await pods.statusAfter('4s', 'hooked')).containerStatuses).toMatchObject([
      { started: false },
      { started: false },
    ]);
    expect((await pods.statusAfter('2s', 'hooked')).containerStatuses).toMatchObject([
      { ready: true },
      { ready: true },
    ]);
  });

  it.each<[string, Partial<Container>, Record<string, string>]>([
    ['hook', { lifecycle: { postStart: { exec: { command: ['false'] } } } }, {}],
    ['start', {}, script({ 'web.start-error': 'no such file' })],
  ])('back off when their %s fails', async (name, web, annotations) => {
    await pods.create(name, web, {}, annotations);
    expect((await pods.statusAfter('8s', name)).containerStatuses).toMatchObject([
      { restartCount: 1, state: { waiting: { reason: 'CrashLoopBackOff' } } },
    ]);
  });

  it('share one grace period with their sidecars', async () => {
    const spec = {
      terminationGracePeriodSeconds: 10,
      initContainers: [{ name: 'side', image, restartPolicy: 'Always' }],
    };
    await pods.create('slow', {}, spec, script({ 'web.stop-after': '8s', 'side.stop-after': 'never' }));
    await cluster.time.advance('1s');
    await cluster.settle(cluster.api.delete(Pod, key('slow')));
    expect((await pods.statusAfter('9s', 'slow')).initContainerStatuses?.[0]?.state?.running).toBeDefined();
    await cluster.time.advance('2s');
    expect(await pods.get('slow')).toBeUndefined();
  });

  it('are evicted beyond their limit of storage', async () => {
    await pods.create(
      'writer',
      { resources: { limits: { 'ephemeral-storage': '1Mi' } } },
      {},
      script({ 'web.disk-bytes': 2_000_000 }),
    );
    expect(await pods.statusAfter('12s', 'writer')).toMatchObject({
      phase: 'Failed',
      reason: 'Evicted',
      message: 'Pod ephemeral local storage usage exceeds the total limit of containers 1Mi. ',
    });
  });
});
