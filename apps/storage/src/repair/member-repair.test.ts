import { buffer } from 'node:stream/consumers';
import { afterEach, describe, expect, it } from '@jest/globals';
import { storagev1 } from '@orrery/proto';
import { damageFile, damageKinds, SeededRandom } from '@orrery/runtime';
import { offlineBackup } from '../backup/offline-backup.ts';
import { StorageCluster } from '../testing/storage-cluster.ts';

const { MemberChangeRequest_Action: Action } = storagev1;
const three = ['storage-1', 'storage-2', 'storage-3'];
const segment = 'log/0000000000000001.wal';

let cluster: StorageCluster;
afterEach(() => cluster.stop());

/** The leader first. */
type Roles = [string, string, string];

async function started(members = three): Promise<Roles> {
  cluster = new StorageCluster(members);
  await cluster.start();
  const leader = await cluster.untilLed();
  await write(0, 3);
  return [leader, ...members.filter((name) => name !== leader)] as Roles;
}

/** Long enough for the last write to be sealed. */
async function write(from: number, to: number): Promise<void> {
  for (let n = from; n < to; n++) expect(await cluster.put(`/k${n}`, 'v')).toMatchObject({ $case: 'txn' });
  await cluster.time.advance('500ms');
}

async function shorten(member: string, bytes: number): Promise<Uint8Array> {
  const shortened = new Uint8Array((await cluster.disk(member).readFile(segment)) ?? []).slice(0, -bytes);
  await cluster.disk(member).writeFile(segment, shortened);
  return shortened;
}

const keysAt = async (member: string) => Object.keys(await cluster.read('/k', member)).length;
const untilHealthy = (...members: string[]) =>
  cluster.time.runUntil(() => members.every((name) => cluster.health(name) === undefined), { limit: '30s' });
const change = (action: storagev1.MemberChangeRequest_Action, member: string) =>
  cluster.ask({ $case: 'memberChange', value: { action, member, peerUrls: [] } });
const backupOf = (member: string) =>
  buffer(offlineBackup(cluster.host(member), { cluster: 'test', member, folder: '' }));

/** Twenty writes that only the leader and the follower have. All members are down afterwards. */
async function writtenWithoutOne(): Promise<Roles> {
  const [leader, follower, lagging] = await started();
  await cluster.kill(lagging);
  await write(3, 23);
  await cluster.kill(leader);
  await cluster.kill(follower);
  return [leader, follower, lagging];
}

describe('a member whose log has lost acknowledged writes', () => {
  it('neither votes nor serves, changes no file, and repairs itself when the intact copy returns', async () => {
    const [leader, follower, lagging] = await writtenWithoutOne();
    const damaged = await shorten(follower, 6_000);
    await cluster.start(follower, lagging);
    await cluster.time.advance('10s');
    expect(cluster.raftStatus(lagging)).toMatchObject({ leader: '' });
    expect(cluster.health(follower)).toMatch(/had been synced up to entry \d+; it neither votes nor serves/);
    await expect(keysAt(follower)).rejects.toMatchObject({ name: 'NoResponderError' });
    expect(await cluster.disk(follower).readFile(segment)).toEqual(damaged);
    await expect(backupOf(follower)).rejects.toThrow('lacks acknowledged writes');

    await cluster.start(leader);
    await untilHealthy(...three);
    for (const member of three) expect(await keysAt(member)).toBe(23);
    expect(await cluster.disk(follower).readFile(`damaged/1/${segment}`)).toEqual(damaged);
    expect(await cluster.disk(follower).list('damaged/1')).toEqual(['cause.txt', 'format.json', 'log', 'log-end']);

    await cluster.kill(leader);
    await cluster.kill(follower);
    await cluster.start(follower);
    await cluster.untilLed();
    await write(23, 24);
  });

  it('continues its repair after a power cut at any point, and is no source of a backup meanwhile', async () => {
    const [, follower] = await started();
    await cluster.kill(follower);
    await shorten(follower, 600);
    await cluster.start(follower);
    let refusals = 0;
    for (let round = 0; cluster.health(follower) !== undefined; round++) {
      expect(round).toBeLessThan(100);
      await expect(keysAt(follower)).rejects.toMatchObject({ name: 'NoResponderError' });
      await cluster.kill(follower, true);
      await backupOf(follower).catch(() => refusals++);
      await cluster.start(follower);
      await cluster.time.advance(20 * round);
    }
    expect(refusals).toBeGreaterThan(3);
    expect(await keysAt(follower)).toBe(3);
    expect(await cluster.disk(follower).list('damaged')).toEqual(['1']);
  });

  it('waits for space on a full disk', async () => {
    const [, follower] = await started();
    await cluster.kill(follower);
    await shorten(follower, 600);
    cluster.disk(follower).fillUp();
    await cluster.start(follower);
    await cluster.time.advance('3s');
    expect(cluster.health(follower)).toContain('the repair waits, because the disk is full');
    cluster.disk(follower).freeUp();
    await untilHealthy(follower);
    expect(await keysAt(follower)).toBe(3);
  });

  it('is repaired together with a second one, in a cluster of five', async () => {
    const five = [...three, 'storage-4', 'storage-5'];
    const damaged = (await started(five)).slice(0, 2);
    for (const member of damaged) {
      await cluster.kill(member);
      await cluster.disk(member).remove('log');
    }
    await cluster.start(...damaged);
    await untilHealthy(...five);
    await cluster.time.advance('500ms');
    expect(cluster.raftStatus('storage-1')?.configuration).toMatchObject({ voters: five, learners: [] });
    for (const member of damaged) expect(await keysAt(member)).toBe(3);
  });

  it('stays a learner if it was one, and stays out if it was removed', async () => {
    const [leader, removed] = await started();
    await change(Action.ACTION_ADD_LEARNER, 'storage-4');
    await cluster.join('storage-4');
    await write(3, 5);
    await cluster.kill(removed);
    await change(Action.ACTION_REMOVE, removed);
    await cluster.kill('storage-4');
    for (const member of [removed, 'storage-4']) await shorten(member, 600);
    await cluster.start(removed);
    await cluster.join('storage-4');
    await untilHealthy('storage-4');
    await cluster.time.advance('5s');
    const voters = three.filter((name) => name !== removed);
    expect(cluster.raftStatus(leader)?.configuration).toMatchObject({ voters, learners: ['storage-4'] });
    expect(cluster.health(removed)).toContain('the write-ahead log is damaged');
  });

  it('learns of the loss from the leader, if its disk shows none', async () => {
    const [, follower] = await started();
    await cluster.kill(follower);
    await shorten(follower, 1_200);
    await cluster.disk(follower).remove('log-end');
    await cluster.start(follower);
    await cluster.time.runUntil(() => /which this member has acknowledged/.test(cluster.health(follower) ?? ''));
    await untilHealthy(follower);
    expect(await keysAt(follower)).toBe(3);
  });

  it('stops if it is the only one, and starts without the lost writes as its message says', async () => {
    const [member] = await started(['storage-1']);
    await cluster.kill(member);
    await shorten(member, 512);
    await expect(cluster.start()).rejects.toThrow(/no other member has a copy.*delete its file log-end$/);
    await cluster.disk(member).remove('log-end');
    await cluster.start();
    expect(await keysAt(member)).toBe(2);
  });
});

describe('a snapshot that is damaged while its leader runs', () => {
  it.each(damageKinds)('is taken again for a member that needs it: %s', async (kind) => {
    cluster = new StorageCluster(three, 1, { log: { snapshotAfterBytes: 8_192, keptEntriesMax: 0 } });
    await cluster.start();
    const leader = await cluster.untilLed();
    const lagging = three.find((name) => name !== leader) as string;
    await cluster.kill(lagging);
    await cluster.time.advance('3s');
    const disk = cluster.disk(leader);
    let count = 0;
    while ((await disk.list('snapshots')).length === 0) await write(count, ++count);
    const [name] = await disk.list('snapshots');
    expect(await damageFile(disk, `snapshots/${name}`, kind, new SeededRandom(1))).toBeDefined();
    await cluster.start(lagging);
    await cluster.time.advance('2s');
    expect(await keysAt(lagging)).toBe(count);
    expect(await disk.list('damaged/1/snapshots')).toEqual(kind === 'remove' ? [] : [`${name}.damaged`]);
  });
});

describe('a member whose log contradicts the leader', () => {
  it('stops serving at once, also after a restart, until an operator chooses a history', async () => {
    const [leader, follower, lagging] = await writtenWithoutOne();
    await shorten(follower, 6_000);
    await cluster.disk(follower).remove('log-end');
    await cluster.start(follower, lagging);
    await cluster.untilLed();
    await cluster.put('/new', 'v');
    await cluster.start(leader);
    await cluster.time.advance('300ms');
    expect(cluster.health(leader)).toMatch(/^diverged: the leader's entry \d+ of term \d+ contradicts/);
    await expect(keysAt(leader)).rejects.toMatchObject({ name: 'NoResponderError' });

    await cluster.kill(leader);
    await cluster.start(leader);
    await cluster.time.advance('5s');
    expect(cluster.health(leader)).toMatch(/^diverged: .* move the directory log out of/);
    await cluster.kill(leader);
    expect((await backupOf(leader)).includes('/k22')).toBe(true);

    await cluster.disk(leader).remove('log');
    await cluster.start(leader);
    await untilHealthy(leader);
    expect(await cluster.read('/', leader)).toEqual(await cluster.read('/', follower));
  });
});
