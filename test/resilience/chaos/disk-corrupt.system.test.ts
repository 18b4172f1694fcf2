import { afterEach, describe, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import { type ChaosFault, startCluster, type TestCluster } from '@orrery/testing';

const kind = 'disk-corrupt';
let cluster: TestCluster;

async function start(storageReplicas: 1 | 3 = 3, seed = 1): Promise<void> {
  cluster = await startCluster({ nodes: 0, services: ['storage', 'apiserver'], storageReplicas, seed });
}

const write = (name: string) =>
  cluster.settle(cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name } }));
const inject = async (fault: ChaosFault) => (await cluster.chaos.inject(fault)).over();

afterEach(async () => {
  await cluster.close();
  expect(cluster.time.pendingTimers).toBe(0);
});

describe('disk-corrupt', () => {
  it('says that it never struck when chance spares all', async () => {
    await start();
    const fault = await cluster.chaos.inject({ kind, service: 'storage', chance: 0 });
    expect(await fault.over()).toMatchObject([{ strikes: 0 }]);
    expect(fault.warnings).toEqual([expect.stringContaining('never struck')]);
  });
});

describe('disk-corrupt is rejected', () => {
  it('for a sole member', async () => {
    await start(1);
    await expect(inject({ kind, service: 'storage' })).rejects.toThrow('storage has only one member');
    await write('afterwards');
  });

  it('for all members at once, and for a service without data', async () => {
    await start();
    await expect(inject({ kind, service: 'storage' })).rejects.toThrow('one copy at a time');
    await expect(inject({ kind, service: 'apiserver' })).rejects.toThrow('is for storage and nats');
  });

  it('while another member is partitioned', async () => {
    await start();
    await cluster.chaos.inject({ kind: 'partition', instance: 'storage-3', duration: '1m' });
    await expect(inject({ kind, instance: 'storage-1' })).rejects.toThrow(/intact other copies, but storage-3/);
  });

  it('while another member is behind', async () => {
    await start();
    await cluster.chaos.inject({ kind: 'disk-slow', instance: 'storage-3', delay: '20s', duration: '1m' });
    await write('without-the-third');
    await expect(inject({ kind, instance: 'storage-1' })).rejects.toThrow('a member is behind');
  });

  it('when two begin at the same moment', async () => {
    await start();
    const faults = ['storage-1', 'storage-2'].map((instance) => ({ kind, instance }) as const);
    const spec = { question: '?', faults, probes: [{ kind: 'writes' } as const] };
    const { verdict, reason, rounds } = await cluster.chaos.run({ metadata: { name: 'two' }, spec });
    expect([verdict, reason]).toEqual(['Inconclusive', expect.stringContaining('needs intact other copies')]);
    expect(rounds.filter(({ strikes }) => strikes > 0)).toEqual([]);
    await write('afterwards');
  });
});
