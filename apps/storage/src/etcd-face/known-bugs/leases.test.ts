import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { etcdserverpb } from '@orrery/proto/etcd';
import { type EtcdClient, startEtcdCluster } from '../../testing/etcd-client.ts';
import type { StorageCluster } from '../../testing/storage-cluster.ts';

const { leaseGrant, leaseRevoke } = etcdserverpb.LeaseService;
const ID = '7';

let cluster: StorageCluster;
let atLeader: EtcdClient;
let atFollower: EtcdClient;
let atOther: EtcdClient;
beforeEach(async () => {
  ({ cluster, atLeader, atFollower, atOther } = await startEtcdCluster(3));
});
afterEach(() => cluster.stop());

it('13932: renews a lease through another member as soon as it is granted', async () => {
  const renewed = atFollower.server.call(leaseGrant, { ID, TTL: 5 }).then(() => atOther.keepAlive(ID));
  expect(await cluster.settled(renewed)).toBe(5);
});

it('14087, 17425: lets no deposed leader revoke a lease that its successor renews', async () => {
  await atLeader.grant(ID, 5);
  await atLeader.put('key', 'value', ID);
  await cluster.time.advance('4900ms');
  const reconnect = cluster.isolate(atLeader.member);
  await cluster.time.advance('4s');
  for (let count = 0; count < 3; count++) {
    expect(await cluster.settled(atFollower.keepAlive(ID))).toBe(5);
    if (count === 1) await reconnect();
    else await cluster.time.advance('2s');
  }
  expect((await atLeader.get('key')).count).toBe(1);
});

it('17704: reports the time to live although the leader fails during the request', async () => {
  await atLeader.grant(ID, 60);
  await cluster.kill(atLeader.member);
  expect(await atFollower.timeToLive(ID)).toMatchObject({ grantedTTL: 60 });
});

it('20616: does not renew a lease whose revocation was acknowledged', async () => {
  await atLeader.grant(ID, 60);
  const renewed = atFollower.server.call(leaseRevoke, { ID }).then(() => atOther.keepAlive(ID));
  expect(await cluster.settled(renewed)).toBe(0);
});

it('11935: applies no grant or revocation again after a restart', async () => {
  await atLeader.grant(ID, 60);
  await atLeader.put('old', 'value', ID);
  await cluster.settled(atLeader.server.call(leaseRevoke, { ID }));
  await atLeader.grant(ID, 90);
  const revision = await atLeader.put('new', 'value', ID);
  await cluster.powerCycle();
  expect(await atLeader.timeToLive(ID)).toMatchObject({
    header: { revision },
    grantedTTL: 90,
    keys: [Buffer.from('new')],
  });
});

it('gives a lease its own time when it reuses the ID of one that was just revoked', async () => {
  await atLeader.grant(ID, 5);
  await cluster.time.advance('3s');
  await cluster.settled(atLeader.server.call(leaseRevoke, { ID }));
  await atLeader.grant(ID, 60);
  await atLeader.put('key', 'value', ID);
  expect((await atLeader.timeToLive(ID)).TTL).toBeGreaterThanOrEqual(59);
  await cluster.time.advance('10s');
  expect((await atLeader.get('key')).count).toBe(1);
});
