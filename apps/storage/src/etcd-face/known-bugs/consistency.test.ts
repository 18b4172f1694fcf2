import { afterEach, expect, it } from '@jest/globals';
import { etcdserverpb } from '@orrery/proto/etcd';
import { putRequest, rangeRequest, revisionOf, startEtcdCluster } from '../../testing/etcd-client.ts';

const { KVService, MaintenanceService } = etcdserverpb;

let etcd: Awaited<ReturnType<typeof startEtcdCluster>>;
afterEach(() => etcd.cluster.stop());

async function start(size = 3): Promise<typeof etcd> {
  etcd = await startEtcdCluster(size, { snapshotAfterBytes: 2_000, keptEntriesMax: 0 });
  return etcd;
}

/** Resolves with the revision that all three members are at. */
async function expectEqualMembers(): Promise<number> {
  const { cluster, atLeader, atFollower, atOther } = etcd;
  await cluster.time.advance('5s');
  const states = new Set<string>();
  for (const client of [atLeader, atFollower, atOther]) {
    const response = await client.hash();
    states.add(`${revisionOf(response)} ${response.compactRevision} ${response.hash}`);
  }
  expect([...states]).toHaveLength(1);
  return revisionOf(await atLeader.hash());
}

it.each([
  ['13766', 'under load', false],
  ['14685', 'under load, during a defragmentation', true],
])('%s: a member that loses power %s comes back equal to the others', async (_issue, _when, defragments) => {
  const { cluster, atLeader, atFollower } = await start();
  const writes = Array.from({ length: 60 }, (_, index) => atLeader.server.call(KVService.put, putRequest(`${index}`)));
  if (defragments) writes.push(atFollower.server.call(MaintenanceService.defragment, {}) as never);
  await cluster.settled(writes[0]?.then(() => cluster.kill(atFollower.member, true)) ?? Promise.resolve());
  await cluster.settled(Promise.all(writes));
  await cluster.start(atFollower.member);
  expect(await expectEqualMembers()).toBe(61);
});

it('14370: a sole member keeps a write although it loses power as it acknowledges it', async () => {
  const { cluster, atLeader } = await start(1);
  await cluster.settled(
    atLeader.server.call(KVService.put, putRequest('key')).then(() => cluster.kill(atLeader.member)),
  );
  await cluster.start();
  expect((await atLeader.get('key')).count).toBe(1);
});

it('17780: the revision does not fall after a crash, although its only change is a compacted deletion', async () => {
  const { cluster, atLeader } = await start(1);
  await atLeader.put('key');
  await atLeader.compact(await atLeader.delete('key'));
  await atLeader.outgrowLog();
  await cluster.powerCycle();
  expect(await atLeader.put('key')).toBe(4);
});

it('18055: a member installs one snapshot right after another', async () => {
  const { cluster, atLeader, atFollower } = await start();
  for (let count = 0; count < 2; count++) {
    const reconnect = cluster.isolate(atFollower.member);
    await atLeader.put('key');
    await atLeader.outgrowLog();
    await reconnect({ expectSnapshot: true });
  }
  expect(await expectEqualMembers()).toBe(3);
});

it('18667: a transaction that reads a compacted revision writes on no member', async () => {
  const { atLeader, atFollower } = await start();
  await atLeader.put('key');
  await atLeader.compact(await atLeader.put('key'));
  const write = { $case: 'requestPut', value: putRequest('other') } as const;
  const read = { $case: 'requestRange', value: rangeRequest('key', { revision: 2 }) } as const;
  await expect(atFollower.txn(write, read)).rejects.toThrow('required revision has been compacted');
  expect(await expectEqualMembers()).toBe(3);
});

it('20418: a leader takes no delayed confirmation of an earlier read for a later one', async () => {
  const { cluster, atLeader } = await start();
  const subject = cluster.subjects.raft(atLeader.member);
  const confirmations: Uint8Array[] = [];
  const recording = await cluster.client.subscribe(subject, ({ data }) => void confirmations.push(data));
  await atLeader.get('key');
  await recording.stop();
  expect(confirmations).not.toEqual([]);
  cluster.isolate(atLeader.member);
  const read = atLeader.server.call(KVService.range, rangeRequest('key'));
  await cluster.time.settle();
  for (const data of confirmations) cluster.client.publish(subject, data);
  await expect(cluster.settled(read)).rejects.toThrow('request timed out');
});

it('16048: the consistency check raises no alarm, and does not fail, when the newest revision is compacted', async () => {
  const { cluster, atLeader } = await start();
  await atLeader.compact(await atLeader.put('key'));
  await cluster.powerCycle();
  await cluster.time.advance('70s');
  expect(cluster.members.map((member) => cluster.health(member))).toEqual([undefined, undefined, undefined]);
  expect(await atLeader.put('key')).toBe(3);
});
