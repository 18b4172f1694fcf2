import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type EphemeralContainer, Pod } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { NodePods, startNode } from '../node-pods.fixture.ts';
import { podMessages } from './pod-messages.ts';

const image = 'registry.k8s.io/e2e-test-images/busybox:1.37.0-1';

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

  /** A pod with a debugger that runs, can be entered and has a log. */
  const debuggedPod = async (name: string) => {
    await pods.create(name, { image, command: ['/bin/sleep'], args: ['10000'] });
    await cluster.time.advance('1s');
    expect((await pods.existing(name)).metadata.generation).toBe(1);
    const command = ['/bin/sh', '-c', 'while true; do echo polo; sleep 2; done'];
    await add(name, { name: 'debugger', image, command, stdin: true, tty: true });
    const { metadata, status } = await pods.existing(name);
    expect(metadata.generation).toBe(2);
    expect(status.ephemeralContainerStatuses).toMatchObject([{ name: 'debugger', state: { running: {} } }]);
    const query = 'stdout=1&container=debugger&command=/bin/echo&command=marco';
    const answer = await podMessages(cluster, `${name}/exec?${query}`, 'channel.k8s.io');
    expect(Buffer.concat(answer).toString()).toContain('marco');
    const log = await podMessages(cluster, `${name}/log?container=debugger`, 'binary.k8s.io');
    expect(Buffer.concat(log).toString()).toContain('polo');
  };

  const ephemeralContainersOf = async (name: string) => {
    const { body } = await cluster.raw.get(`/api/v1/namespaces/default/pods/${name}/ephemeralcontainers`);
    return body.spec.ephemeralContainers;
  };

  it('[sig-node] Ephemeral Containers [NodeConformance] will start an ephemeral container in an existing pod', () =>
    debuggedPod('started'));

  it('[sig-node] Ephemeral Containers [NodeConformance] should update the ephemeral containers in an existing pod', async () => {
    await debuggedPod('updated');
    expect(await ephemeralContainersOf('updated')).toHaveLength(1);
    await add('updated', { name: 'debugger2', image, imagePullPolicy: 'IfNotPresent' });
    expect(await ephemeralContainersOf('updated')).toHaveLength(2);
  });
});
