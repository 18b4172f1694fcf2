import { afterEach, describe, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import { damageKinds } from '@orrery/runtime';
import { type ChaosFault, startCluster, type TestCluster } from '@orrery/testing';

const kind = 'disk-corrupt';
let cluster: TestCluster;

async function start(storageReplicas: 1 | 3 = 3, seed = 1): Promise<void> {
  cluster = await startCluster({ nodes: 0, services: ['storage', 'apiserver'], storageReplicas, seed });
}

const write = (name: string) =>
  cluster.settle(cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name } }));
const read = (name: string) => cluster.settle(cluster.api.get(ConfigMap, { namespace: 'default', name }));
const inject = async (fault: ChaosFault) => (await cluster.chaos.inject(fault)).over();

afterEach(async () => {
  await cluster.close();
  expect(cluster.time.pendingTimers).toBe(0);
});

describe('disk-corrupt', () => {
  it.each(damageKinds)('with damage=%s names the file, and loses no write of any member in turn', async (damage) => {
    await start();
    const verb = { flip: 'flipped', truncate: 'truncated', zero: 'zeroed', remove: 'removed' }[damage];
    for (const instance of ['storage-1', 'storage-2', 'storage-3']) {
      await write(`before-${instance}`);
      const fault = await cluster.chaos.inject({ kind, instance, damage });
      expect(await fault.over()).toMatchObject([
        { targets: [instance], strikes: 1, damage: expect.stringMatching(new RegExp(`^${verb} .*\\w\\.\\w`)) },
      ]);
      expect(fault.warnings).toEqual([]);
    }
    for (const member of [1, 2, 3]) expect(await read(`before-storage-${member}`)).toBeDefined();
  });

  it('takes the member, the file and the damage from the seed', async () => {
    const roundsOf = async (seed: number) => {
      await cluster?.close();
      await start(3, seed);
      return inject({ kind, service: 'storage', count: 1, times: 2 });
    };
    const first = await roundsOf(1);
    expect(await roundsOf(1)).toEqual(first);
    expect((await roundsOf(2)).map(({ damage }) => damage)).not.toEqual(first.map(({ damage }) => damage));
  });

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
