import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { storagev1 } from '@orrery/proto';
import { etcdserverpb } from '@orrery/proto/etcd';
import { startEtcdCluster } from '../testing/etcd-client.ts';

let etcd: Awaited<ReturnType<typeof startEtcdCluster>>;
/** What followers have sent to the leader. */
let forwarded: Uint8Array[];

beforeEach(async () => {
  etcd = await startEtcdCluster(3);
  forwarded = [];
  const { cluster, atLeader } = etcd;
  await cluster.client.subscribe(cluster.subjects.kvMember(atLeader.member), ({ data }) => void forwarded.push(data));
});
afterEach(() => etcd.cluster.stop());

async function deliverAgain(): Promise<storagev1.Response> {
  const { cluster, atLeader } = etcd;
  const reply = cluster.client.request(cluster.subjects.kvMember(atLeader.member), forwarded[0] as Uint8Array);
  return storagev1.Response.decode(await cluster.settled(reply));
}

it('applies a forwarded put once, although the bus delivers it again after a newer one', async () => {
  const revision = await etcd.atFollower.put('key', 'old');
  await etcd.atFollower.put('key', 'new');
  expect(await deliverAgain()).toMatchObject({ header: { revision } });
  expect((await etcd.atLeader.get('key')).kvs).toMatchObject([{ value: Buffer.from('new'), version: 2 }]);
});

it('does not report a forwarded lease grant as a conflict with itself', async () => {
  await etcd.atFollower.grant('7', 60);
  expect((await deliverAgain()).result).toMatchObject({ $case: 'leaseGrant', value: { id: '7' } });
});

it('does not add a removed member again when the bus repeats its forwarded addition', async () => {
  const { cluster, atLeader, atFollower } = etcd;
  const { memberAdd, memberRemove } = etcdserverpb.ClusterService;
  const addition = { peerURLs: ['http://storage-4:2380'], isLearner: true };
  const { member } = await cluster.settled(atFollower.server.call(memberAdd, addition));
  await cluster.settled(atFollower.server.call(memberRemove, { ID: member?.ID ?? '' }));
  expect((await deliverAgain()).result).toMatchObject({ $case: 'memberChange' });
  expect(cluster.raftStatus(atLeader.member)?.configuration.learners).toEqual([]);
});
