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

  it('send the output of exec in frames of channel 1 only', async () => {
    await pods.create('exec', { command: ['sh', '-c', 'echo listening; sleep 90'] });
    await cluster.time.advance('3s');
    const query = 'stderr=1&stdout=1&container=web&command=echo&command=3+orders+open';
    const messages = await podMessages(cluster, `exec/exec?${query}`, 'channel.k8s.io');
    expect(messages.map((message) => message[0])).toEqual(messages.map(() => 1));
    expect(Buffer.concat(messages.map((message) => message.subarray(1))).toString()).toBe('3 orders open\n');
  });

  it('send the log without a channel prefix under binary.k8s.io', async () => {
    await pods.create('log', { command: ['sh', '-c', 'echo listening; sleep 90'] });
    await cluster.time.advance('3s');
    const messages = await podMessages(cluster, 'log/log?container=web', 'binary.k8s.io');
    expect(Buffer.concat(messages).toString()).toBe('listening\n');
  });
});
