import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type EphemeralContainer, Pod } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { NodePods, startNode } from '../node-pods.fixture.ts';
import { podMessages } from './pod-messages.ts';

const image = 'example.com/toolbox:1';

describe('ephemeral containers', () => {
  let cluster: TestCluster;
  let pods: NodePods;
  beforeAll(async () => {
    cluster = await startNode({ https: true });
    pods = new NodePods(cluster);
  });
  afterAll(() => cluster.close());

  const add = async (pod: string, container: EphemeralContainer) => {
    const existing = await pods.existing(pod);
    const ephemeralContainers = [...(existing.spec.ephemeralContainers ?? []), container];
    const changed = { ...existing, spec: { ...existing.spec, ephemeralContainers } };
    await cluster.settle(cluster.api.updateSubresource(Pod, changed, 'ephemeralcontainers'));
    await cluster.time.advance('3s');
  };

  const ephemeralContainersOf = async (name: string) => {
    const { body } = await cluster.raw.get(`/api/v1/namespaces/default/pods/${name}/ephemeralcontainers`);
    return body.spec.ephemeralContainers;
  };

  it('raise the generation of their pod, serve exec and logs, and accumulate in the subresource', async () => {
    const name = 'cart';
    await pods.create(name, { command: ['sleep'], args: ['7200'] });
    await cluster.time.advance('1s');
    expect((await pods.existing(name)).metadata.generation).toBe(1);
    const command = ['/bin/sh', '-c', 'while true; do echo sampling; sleep 1; done'];
    await add(name, { name: 'profiler', image, command, stdin: true, tty: true });
    const { metadata, status } = await pods.existing(name);
    expect(metadata.generation).toBe(2);
    expect(status.ephemeralContainerStatuses).toMatchObject([{ name: 'profiler', state: { running: {} } }]);
    const query = 'stdout=1&container=profiler&command=/bin/echo&command=attached';
    const answer = await podMessages(cluster, `${name}/exec?${query}`, 'channel.k8s.io');
    expect(Buffer.concat(answer).toString()).toContain('attached');
    const log = await podMessages(cluster, `${name}/log?container=profiler`, 'binary.k8s.io');
    expect(Buffer.concat(log).toString()).toContain('sampling');

    expect(await ephemeralContainersOf(name)).toHaveLength(1);
    await add(name, { name: 'tracer', image, imagePullPolicy: 'IfNotPresent' });
    expect(await ephemeralContainersOf(name)).toHaveLength(2);
  });
});
