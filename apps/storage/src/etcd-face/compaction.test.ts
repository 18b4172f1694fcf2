import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { etcdserverpb } from '@orrery/proto/etcd';
import { startEtcdCluster } from '../testing/etcd-client.ts';

describe('a compaction that is ahead of the registry log', () => {
  let etcd: Awaited<ReturnType<typeof startEtcdCluster>>;
  let [first, last] = [0, 0];
  const compact = () => etcd.atLeader.server.call(etcdserverpb.KVService.compact, { revision: last, physical: false });
  const readFirst = () => etcd.atLeader.get('/registry/pods/a', { revision: first });

  beforeEach(async () => {
    etcd = await startEtcdCluster(1);
    first = await etcd.atLeader.put('/registry/pods/a', '{}');
    await etcd.cluster.time.advance('1s');
    etcd.cluster.broker.stop();
    await etcd.atLeader.put('/registry/pods/a', '{}');
    last = await etcd.atLeader.put('/registry/pods/a', '{}');
  });
  afterEach(() => etcd.cluster.stop());

  it('fails and changes nothing while NATS is down, and succeeds afterwards', async () => {
    const { cluster } = etcd;
    await expect(cluster.settled(compact())).rejects.toThrow('request timed out');
    expect((await readFirst()).kvs).toHaveLength(1);
    cluster.broker.start();
    await cluster.time.advance('10s');
    await cluster.settled(compact());
    await expect(readFirst()).rejects.toThrow('has been compacted');
  });
});
