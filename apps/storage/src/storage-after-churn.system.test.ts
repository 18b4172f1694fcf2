import { afterEach, describe, expect, it } from '@jest/globals';
import { keyBytes } from '@orrery/kv';
import { storagev1 } from '@orrery/proto';
import { StorageCluster } from './testing/storage-cluster.ts';

const MiB = 1024 ** 2;
const alone = ['storage-1'];
const three = ['storage-1', 'storage-2', 'storage-3'];

let cluster: StorageCluster;
afterEach(() => cluster.stop());

async function start(members: readonly string[], snapshotAfterBytes = 64 * MiB): Promise<void> {
  const timing = { heartbeatMs: 1_000, electionTimeoutMs: 4_000 };
  cluster = new StorageCluster(members, 1, { ...timing, log: { snapshotAfterBytes, allocateBytes: 8 * MiB } });
  await cluster.start();
  await cluster.untilLed();
}

async function fill(): Promise<void> {
  for (let n = 0; n < 24; n++) await cluster.put(`/churn/${n}`, '.'.repeat(MiB / 2));
}

async function deleteAndCompact(): Promise<void> {
  const value = storagev1.DeleteRange.fromPartial({ key: keyBytes('/churn/'), rangeEnd: keyBytes('/churn0') });
  const success = [{ operation: { $case: 'deleteRange' as const, value } }];
  const { header } = await cluster.respond({ $case: 'txn', value: { compare: [], success, failure: [] } });
  await cluster.ask({ $case: 'compact', value: { revision: header?.revision ?? 0 } });
}

/** One small write a minute, as Lease renewals bring them. */
async function idle(minutes: number): Promise<void> {
  for (let minute = 1; minute <= minutes; minute++) {
    expect(await cluster.put('/lease', `${minute}`)).toMatchObject({ $case: 'txn' });
    await cluster.time.advance('1m');
  }
}

const snapshotCount = (): number =>
  cluster.host('storage-1').logger.lines.filter(({ message }) => message === 'took a snapshot').length;

describe('the data folder of a quiet member', () => {
  it.each([
    ['the log of one member', alone, 64 * MiB],
    ['the logs of three members', three, 64 * MiB],
    ['snapshots', alone, 4 * MiB],
  ])('shrinks once deleted keys are compacted out of %s', async (_, members, snapshotAfterBytes) => {
    await start(members, snapshotAfterBytes);
    await fill();
    await deleteAndCompact();
    for (const member of members) expect(cluster.disk(member).bytesUsed).toBeGreaterThan(12 * MiB);
    await idle(5);
    for (const member of members) expect(cluster.disk(member).bytesUsed).toBeLessThan(4 * MiB);
    const taken = snapshotCount();
    await idle(3);
    expect(snapshotCount()).toBe(taken);
  });

  it('shrinks without any write by a client', async () => {
    await start(alone);
    await fill();
    await deleteAndCompact();
    await cluster.time.advance('21m');
    expect(cluster.disk('storage-1').bytesUsed).toBeLessThan(4 * MiB);
  });

  it('is left alone while the keys exist', async () => {
    await start(alone);
    await fill();
    await idle(5);
    expect(snapshotCount()).toBe(0);
  });

  it.each([2, 3, 4, 5])('survives a power cut and a damaged newest snapshot in minute %d', async (minutes) => {
    await start(alone);
    await cluster.put('/kept', 'value');
    await fill();
    await deleteAndCompact();
    await idle(minutes);
    await cluster.kill('storage-1', true);
    const disk = cluster.disk('storage-1');
    disk.damage(`snapshots/${(await disk.list('snapshots')).at(-1)}`, 20);
    await cluster.start();
    expect(await cluster.read()).toEqual({ '/kept': 'value', '/lease': `${minutes}` });
  });

  it('keeps taking writes into its allocated segment on a full disk, and shrinks when there is space', async () => {
    await start(alone);
    await fill();
    await deleteAndCompact();
    await idle(1);
    cluster.disk('storage-1').fillUp();
    await idle(3);
    cluster.disk('storage-1').freeUp();
    await idle(4);
    expect(cluster.disk('storage-1').bytesUsed).toBeLessThan(4 * MiB);
  });
});
