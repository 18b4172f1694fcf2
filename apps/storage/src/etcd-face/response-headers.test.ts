import { afterEach, describe, expect, it } from '@jest/globals';
import { etcdserverpb } from '@orrery/proto/etcd';
import { putRequest, rangeRequest, revisionOf, startEtcdCluster } from '../testing/etcd-client.ts';

const { KVService, LeaseService } = etcdserverpb;

let etcd: Awaited<ReturnType<typeof startEtcdCluster>>;
afterEach(() => etcd.cluster.stop());

describe("a response header's revision", () => {
  it('is that of the contents of a list, although the member applies a write in the same turn', async () => {
    etcd = await startEtcdCluster(3);
    const { cluster, atLeader, atFollower } = etcd;
    await atLeader.put('key');
    await cluster.time.advance('1s');
    const lists: Promise<etcdserverpb.RangeResponse>[] = [];
    await cluster.client.subscribe(cluster.subjects.raft(atFollower.member), () => {
      lists.push(atFollower.server.call(KVService.range, rangeRequest('key', { serializable: true })));
    });
    for (let count = 0; count < 3; count++) await atLeader.put('key');
    await cluster.time.advance('1s');
    const responses = await Promise.all(lists);
    expect(new Set(responses.map(revisionOf))).toEqual(new Set([2, 3, 4, 5]));
    expect(responses.map(({ kvs }) => kvs[0]?.modRevision)).toEqual(responses.map(revisionOf));
  });

  it('is the current one for a read of the past', async () => {
    etcd = await startEtcdCluster(1);
    const first = await etcd.atLeader.put('key');
    const last = await etcd.atLeader.put('key');
    expect(await etcd.atLeader.get('key', { revision: first })).toMatchObject({
      header: { revision: last },
      kvs: [{ modRevision: first }],
    });
  });

  it.each(['atLeader', 'atFollower'] as const)('is that of each change in a batch %s', async (where) => {
    etcd = await startEtcdCluster(3);
    await etcd.atLeader.grant('7', 60);
    const before = await etcd.atLeader.put('leased', 'value', '7');
    await etcd.cluster.time.advance('1s');
    const { server } = etcd[where];
    const changes = [
      server.call(LeaseService.leaseGrant, { ID: '8', TTL: 60 }),
      server.call(LeaseService.leaseRevoke, { ID: '7' }),
      server.call(KVService.put, putRequest('a')),
      server.call(KVService.put, putRequest('b')),
    ];
    const responses = await etcd.cluster.settled(Promise.all(changes));
    expect(responses.map(revisionOf)).toEqual([before, before + 1, before + 2, before + 3]);
  });

  it('rises within a transaction with its first change', async () => {
    etcd = await startEtcdCluster(1);
    const read = { $case: 'requestRange', value: rangeRequest('key') } as const;
    const { responses } = await etcd.atLeader.txn(read, { $case: 'requestPut', value: putRequest('key') }, read);
    expect(responses.map(({ response }) => response?.value.header?.revision)).toEqual([1, 2, 2]);
  });
});
