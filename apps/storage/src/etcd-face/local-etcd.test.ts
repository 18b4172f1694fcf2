import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { etcdserverpb } from '@orrery/proto/etcd';
import { StorageCluster } from '../testing/storage-cluster.ts';
import type { LocalEtcd } from './local-etcd.ts';

const { KVService, TxnRequest, WatchCreateRequest } = etcdserverpb;

let cluster: StorageCluster;
let local: LocalEtcd;
beforeEach(async () => {
  cluster = new StorageCluster(['storage-1']);
  await cluster.start();
  local = cluster.localEtcd('storage-1');
});
afterEach(() => cluster.stop());

function put(key: string, value = Buffer.from('value')): Promise<unknown> {
  const request = { $case: 'requestPut', value: { key: Buffer.from(key), value } } as const;
  return local.call(KVService.txn.path, TxnRequest.fromPartial({ success: [{ request }] }));
}

function watch(startRevision: number) {
  const request = WatchCreateRequest.fromPartial({ key: Buffer.from('key'), startRevision });
  return local.watch(request, new AbortController().signal);
}

it('gives a watcher that has fallen behind each revision once, in order', async () => {
  const responses = watch(0);
  expect((await responses.next()).value).toMatchObject({ created: true, header: { revision: 1 } });
  for (let count = 0; count < 40; count++) await cluster.settled(put('key'));
  const revisions: unknown[] = [];
  while (revisions.length < 40) {
    const { value } = await cluster.settled(responses.next());
    revisions.push(...(value?.events ?? []).map(({ kv }) => kv?.modRevision));
  }
  expect(revisions).toEqual(Array.from({ length: 40 }, (_, index) => index + 2));
});

it('cancels a watch that begins before the last compaction', async () => {
  for (let count = 0; count < 3; count++) await cluster.settled(put('key'));
  await cluster.time.settle();
  await cluster.settled(local.call(KVService.compact.path, { revision: 4, physical: false }));
  const responses = watch(2);
  await responses.next();
  expect((await cluster.settled(responses.next())).value).toMatchObject({ canceled: true, compactRevision: 4 });
});

it("has etcd's limit on the size of a request", async () => {
  const limit = 1.5 * 1024 * 1024;
  await expect(cluster.settled(put('key', Buffer.alloc(limit - 100)))).resolves.toMatchObject({ succeeded: true });
  await expect(put('key', Buffer.alloc(limit))).rejects.toThrow('etcdserver: request is too large');
});

it('completes pending writes and ends watches when it closes', async () => {
  const responses = watch(0);
  await responses.next();
  const [waiting, written] = [responses.next(), put('other')];
  await cluster.settled(local.close().then(() => cluster.stop()));
  expect(await written).toMatchObject({ succeeded: true });
  expect(await waiting).toMatchObject({ done: true });
  expect(local.isOpen).toBe(false);
});

it('can be part of settings that are sent as JSON', () => {
  expect(JSON.stringify(local)).toBe('{}');
});
