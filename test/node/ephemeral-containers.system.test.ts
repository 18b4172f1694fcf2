import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type EphemeralContainer, Event, Pod } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { NodePods, startNode } from './node-pods.fixture.ts';

describe('ephemeral containers', () => {
  let cluster: TestCluster;
  let pods: NodePods;

  beforeEach(async () => {
    cluster = await startNode();
    pods = new NodePods(cluster);
    await pods.create('hello');
    await cluster.time.advance(20);
  });

  afterEach(() => cluster.close());

  const add = async (name: string, more: Partial<EphemeralContainer> = {}) => {
    const pod = await pods.existing('hello');
    const ephemeralContainers = [...(pod.spec.ephemeralContainers ?? []), { name, image: 'hello:1', ...more }];
    const changed = { ...pod, spec: { ...pod.spec, ephemeralContainers } };
    await cluster.settle(cluster.api.updateSubresource(Pod, changed, 'ephemeralcontainers'));
    await cluster.time.advance(20);
  };
  const statuses = async () => (await pods.existing('hello')).status.ephemeralContainerStatuses ?? [];

  it('start in a running pod, one beside the other, and end with it', async () => {
    await add('debugger', { targetContainerName: 'web' });
    const [first] = await statuses();
    expect(first).toMatchObject({ name: 'debugger', ready: false, restartCount: 0, state: { running: {} } });
    const { items } = await cluster.settle(cluster.api.list(Event));
    const started = items.find(({ involvedObject }) => involvedObject.fieldPath?.includes('debugger'));
    expect(started?.involvedObject.fieldPath).toBe('spec.ephemeralContainers{debugger}');

    await add('second');
    expect((await statuses()).map(({ name }) => name)).toEqual(['debugger', 'second']);
    expect((await statuses())[0]).toEqual(first);

    await cluster.settle(cluster.api.delete(Pod, { namespace: 'default', name: 'hello' }));
    await cluster.time.advance('1s');
    expect(await pods.get('hello')).toBeUndefined();
    expect(await pods.events('hello')).toContain('Normal Killing Stopping container debugger');
  });

  it('outlive a restart of the kubelet, which starts those that have come meanwhile', async () => {
    await add('debugger');
    const [first] = await statuses();
    await cluster.stop('kubelet-node-1');
    await add('second');
    await cluster.start('kubelet-node-1');
    await cluster.time.advance('1s');
    const [same, second] = await statuses();
    expect(same).toEqual(first);
    expect(second).toMatchObject({ name: 'second', restartCount: 0, state: { running: {} } });
  });

  it('have ended when the runtime comes back without them', async () => {
    await add('debugger');
    await cluster.stop('container-runtime-node-1');
    await cluster.time.advance('5s');
    await cluster.start('container-runtime-node-1');
    await cluster.time.advance('1m');
    const { status } = await pods.existing('hello');
    expect(status.containerStatuses).toMatchObject([{ state: { running: {} } }]);
    expect(status.ephemeralContainerStatuses).toMatchObject([
      { name: 'debugger', restartCount: 0, state: { terminated: { reason: 'ContainerStatusUnknown' } } },
    ]);
  });

  it('are not restarted, and change nothing about their pod', async () => {
    await add('debugger', { command: ['sh', '-c', 'exit 3'] });
    await cluster.time.advance('1m');
    const { status } = await pods.existing('hello');
    expect(status.phase).toBe('Running');
    expect(status.conditions?.find(({ type }) => type === 'Ready')?.status).toBe('True');
    expect(status.ephemeralContainerStatuses).toMatchObject([
      { restartCount: 0, state: { terminated: { exitCode: 3, reason: 'Error' } } },
    ]);
  });
});
