import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { TestCluster } from '@orrery/testing';
import { NodePods, startNode } from '../node-pods.fixture.ts';
import { podMessages } from './pod-messages.ts';

describe('pods over websockets', () => {
  let cluster: TestCluster;
  let pods: NodePods;
  beforeAll(async () => {
    cluster = await startNode({ https: true });
    pods = new NodePods(cluster);
  });
  afterAll(() => cluster.close());

  it('[sig-node] Pods should support remote command execution over websockets [NodeConformance]', async () => {
    await pods.create('exec', { command: ['sh', '-c', 'echo container is alive; sleep 600'] });
    await cluster.time.advance('3s');
    const query = 'stderr=1&stdout=1&container=web&command=echo&command=remote+execution+test';
    const messages = await podMessages(cluster, `exec/exec?${query}`, 'channel.k8s.io');
    expect(messages.map((message) => message[0])).toEqual(messages.map(() => 1));
    expect(Buffer.concat(messages.map((message) => message.subarray(1))).toString()).toBe('remote execution test\n');
  });

  it('[sig-node] Pods should support retrieving logs from the container over websockets [NodeConformance]', async () => {
    await pods.create('log', { command: ['sh', '-c', 'echo container is alive; sleep 600'] });
    await cluster.time.advance('3s');
    const messages = await podMessages(cluster, 'log/log?container=web', 'binary.k8s.io');
    expect(Buffer.concat(messages).toString()).toBe('container is alive\n');
  });
});
