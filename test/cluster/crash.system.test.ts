import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Lease } from '@orrery/api/objects';
import { HttpApiClient, readKubeconfig } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';
import { diaryOf, diaryService } from './diary.service.ts';

describe('a service that crashes, beside one that stops', () => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 0, moreServices: [diaryService] });
  });
  afterAll(() => cluster.close());

  const holderOf = async (name: string): Promise<string | undefined> => {
    const lease = await cluster.settle(cluster.api.get(Lease, { namespace: 'kube-system', name }));
    return lease?.spec.holderIdentity;
  };

  it('keeps its lease', async () => {
    const holder = await holderOf('kube-scheduler');
    expect(holder).toContain('scheduler-1');
    await cluster.crash('scheduler-1');
    await cluster.time.advance('1m');
    expect(await holderOf('kube-scheduler')).toBe(holder);
    await cluster.start('scheduler-1');
    await cluster.stop('scheduler-1');
    expect(await holderOf('kube-scheduler')).toBe('');
    await cluster.start('scheduler-1');
  });

  it('comes to no further step: no timer fires, and the disk has what was synced', async () => {
    await cluster.stop('diary-1');
    await cluster.start('diary-1');
    await cluster.time.advance('3s');
    await cluster.crash('diary-1');
    await cluster.time.advance('1m');
    expect(await diaryOf(cluster)).toBe('began,second 1,second 2,');

    await cluster.start('diary-1');
    await cluster.time.advance('2s');
    await cluster.stop('diary-1');
    await cluster.time.advance('1m');
    expect(await diaryOf(cluster)).toBe('began,second 1,second 2,last words,');
  });

  it.each([0, 10, 100])('comes to no further step when it still starts, %i steps after the first', async (steps) => {
    await cluster.stop('diary-1');
    const starting = cluster.start('diary-1');
    for (let step = 0; step < steps; step += 1) await Promise.resolve();
    await cluster.crash('diary-1');
    await starting;
    await cluster.time.advance('1m');
    expect(await diaryOf(cluster)).not.toContain('second 3');
    await cluster.start('diary-1');
  });
});

it('a request to an API server that crashes ends with a broken connection', async () => {
  const cluster = await startCluster({ time: 'real', https: true, services: ['storage', 'apiserver'] });
  const client = new HttpApiClient(readKubeconfig(cluster.kubeconfig ?? ''), new SystemTimers(), { attemptsMax: 1 });
  try {
    // Storage is away, so that the answer cannot come before the crash.
    await cluster.crash('storage-1');
    const answer = client.create(Lease, { metadata: { namespace: 'default', name: 'mine' }, spec: {} });
    const outcome = answer.then(
      () => 'answered',
      (error: Error) => error.name,
    );
    await cluster.crash('apiserver-1');
    expect(await outcome).toBe('ApiUnreachableError');
  } finally {
    client.close();
    await cluster.close();
  }
});
