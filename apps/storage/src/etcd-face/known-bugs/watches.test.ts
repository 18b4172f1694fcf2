import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { type EtcdClient, putRequest, startEtcdCluster } from '../../testing/etcd-client.ts';
import type { StorageCluster } from '../../testing/storage-cluster.ts';

let cluster: StorageCluster;
let atLeader: EtcdClient;
let atFollower: EtcdClient;
beforeEach(async () => {
  ({ cluster, atLeader, atFollower } = await startEtcdCluster(3, { snapshotAfterBytes: 2_000, keptEntriesMax: 0 }));
});
afterEach(() => cluster.stop());

/** Runs `change` while the follower is cut off, and has it catch up from a snapshot. */
async function behindTheFollowersBack(change: () => Promise<unknown>): Promise<void> {
  const reconnect = cluster.isolate(atFollower.member);
  await change();
  await atLeader.outgrowLog();
  await reconnect({ expectSnapshot: true });
}

it('15220: sends progress after the events that it covers', async () => {
  const watches = atFollower.watches();
  await watches.create('key');
  watches.stream.pause();
  for (let count = 0; count < 3; count++) await atFollower.put('key');
  await cluster.time.advance('1s');
  await watches.requestProgress();
  await watches.resume();
  expect(watches.received).toEqual(['created', 'PUT key 2', 'PUT key 3', 'PUT key 4', 'progress 4']);
});

it('15271: neither repeats nor skips an event when the member installs a snapshot', async () => {
  const watches = atFollower.watches();
  await watches.create('key', { startRevision: 1 });
  await atFollower.put('key');
  await cluster.time.advance('1s');
  await behindTheFollowersBack(() => atLeader.put('key'));
  const last = await atLeader.put('key');
  await cluster.time.advance('1s');
  expect(watches.received).toEqual(['created', 'PUT key 2', 'PUT key 3', `PUT key ${last}`]);
});

it('17247: sends each change of a transaction once, live and from history', async () => {
  const watches = atLeader.watches();
  await watches.create('a', { rangeEnd: Buffer.from('z') });
  await atLeader.txn(...['b', 'a'].map((key) => ({ $case: 'requestPut' as const, value: putRequest(key) })));
  await watches.create('a', { rangeEnd: Buffer.from('z'), startRevision: 2 });
  const once = ['created', 'PUT b 2', 'PUT a 2'];
  expect(watches.received).toEqual([...once, ...once]);
});

it('17529: cancels a starved watch that a compaction overtakes', async () => {
  const watches = atLeader.watches();
  await watches.create('key');
  watches.stream.pause();
  for (let count = 0; count < 4; count++) await atLeader.put('key');
  await atLeader.compact(4);
  await atLeader.put('key');
  await watches.resume();
  expect(watches.received).toEqual(['created', 'PUT key 2', 'compacted 4']);
});

it('18089: sends the deletion at the compacted revision, also after a snapshot transfer and a restart', async () => {
  await atLeader.put('key');
  await behindTheFollowersBack(async () => atLeader.compact(await atLeader.delete('key')));
  expect(await atLeader.replay('key', 3)).toEqual(['DELETE key 3']);
  expect(await atFollower.replay('key', 3)).toEqual(['DELETE key 3']);
  await cluster.kill(atFollower.member);
  await cluster.start(atFollower.member);
  await cluster.time.advance('2s');
  expect(await atFollower.replay('key', 3)).toEqual(['DELETE key 3']);
  expect((await atFollower.hash()).hash).toBe((await atLeader.hash()).hash);
});

it('19179: sends that deletion although its key was created again, and several keys share its revision', async () => {
  for (const key of ['a', 'b']) await atLeader.put(key);
  const deleted = await atLeader.delete('a', 'c');
  await atLeader.put('a');
  await atLeader.compact(deleted);
  expect(await atFollower.replay('a', deleted)).toEqual(['DELETE a 4', 'PUT a 5']);
  expect(await atFollower.replay('b', deleted)).toEqual(['DELETE b 4']);
});

it('20221: sends neither events nor progress from before a future start revision', async () => {
  const watches = atFollower.watches();
  await watches.create('key', { startRevision: 1_000 });
  await behindTheFollowersBack(() => atLeader.put('key'));
  await atFollower.put('key');
  await watches.requestProgress();
  await cluster.time.advance('1s');
  expect(watches.received).toEqual(['created']);
});

it('17566: answers each progress request of a watch that gets no events', async () => {
  await atLeader.put('other');
  const watches = atLeader.watches();
  await watches.create('key', { startRevision: 1 });
  await watches.requestProgress();
  await atLeader.put('other');
  await watches.requestProgress();
  expect(watches.received).toEqual(['created', 'progress 2', 'progress 3']);
});

it('14563, 20709: rejects a negative start revision without disturbing the watch with ID 0', async () => {
  const watches = atLeader.watches();
  await watches.create('key');
  await watches.create('key', { startRevision: -1 });
  await atLeader.put('key');
  expect(watches.received).toEqual(['created', 'canceled -1', 'PUT key 2']);
});

it('18784, 20066: ends a starved stream that is cancelled and closed at once, and counts no watcher', async () => {
  const watches = atLeader.watches();
  await watches.create('key');
  await watches.create('key');
  expect(await atLeader.metric('etcd_debugging_mvcc_watcher_total')).toBe(2);
  watches.stream.pause();
  await atLeader.put('key');
  const cancelled = watches.cancel(0);
  watches.stream.close();
  await Promise.all([cancelled, watches.stream.ended]);
  expect(await atLeader.metric('etcd_debugging_mvcc_watcher_total')).toBe(0);
  expect(await atLeader.metric('etcd_debugging_mvcc_watch_stream_total')).toBe(0);
});
