import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { storagev1 } from '@orrery/proto';
import { virtualHost } from '@orrery/runtime';
import { StorageConnection } from '../../../apps/apiserver/src/storage/storage-connection.ts';
import { putOperation, StorageCluster } from '../../../apps/storage/src/testing/storage-cluster.ts';

const members = ['storage-1', 'storage-2', 'storage-3'];
const rounds = 30;

describe("an API server's connection to three storage members", () => {
  let cluster: StorageCluster;
  let connection: StorageConnection;

  beforeEach(async () => {
    cluster = new StorageCluster(members);
    await cluster.start();
    await cluster.untilLed();
    connection = new StorageConnection(cluster.client, cluster.subjects, virtualHost({ seed: 1, time: cluster.time }));
  });
  afterEach(() => cluster.stop());

  const faults = {
    killed: (member: string) => cluster.kill(member),
    'out of space': async (member: string) => cluster.disk(member).fillUp(0),
    /** To the broker, a frozen process is a subscriber that never responds. */
    async frozen(member: string) {
      await cluster.kill(member);
      const bus = cluster.broker.connect();
      const never = () => new Promise<Uint8Array>(() => {});
      await bus.serve(cluster.subjects.kv(), never, { queue: 'kv' });
      await bus.serve(cluster.subjects.kvMember(member), never);
    },
  };

  async function memberThatIs(role: string): Promise<string> {
    const leader = await cluster.untilLed();
    return role === 'leader' ? leader : (members.find((member) => member !== leader) as string);
  }

  /** Writes and reads one after the other; returns the virtual time that all of it took. */
  async function work(): Promise<number> {
    const start = cluster.time.monotonic();
    const range = storagev1.RangeRequest.fromPartial({ key: Buffer.from('/key') });
    let revision: number | undefined;
    for (let round = 0; round < rounds; round += 1) {
      const written = await cluster.settled(connection.call(putOperation('/key', `${round}`), 'txn'));
      // No write is carried out twice, however often it was sent.
      expect(written.value.revision).toBe(revision === undefined ? written.value.revision : revision + 1);
      revision = written.value.revision;
      const read = await cluster.settled(connection.call({ $case: 'range', value: range }, 'range'));
      expect(read.value.kvs[0]?.modRevision).toBe(revision);
    }
    return cluster.time.monotonic() - start;
  }

  it('repeats a request that a restarting broker lost, without waiting for its timeout', async () => {
    const start = cluster.time.monotonic();
    const written = connection.call(putOperation('/key', 'value'), 'txn');
    cluster.broker.stop();
    cluster.broker.start();
    await cluster.settled(written);
    expect(cluster.time.monotonic() - start).toBeLessThan(250);
  });

  describe.each(['killed', 'frozen', 'out of space'] as const)('when one is %s', (fault) => {
    it.each([
      ['follower', 1_000],
      ['leader', fault === 'out of space' ? 1_000 : 2_500],
    ])('leaves a %s, and loses less than %d ms in all', async (role, lostMaxMs) => {
      await faults[fault](await memberThatIs(role));
      expect(await work()).toBeLessThan(lostMaxMs);
    });

    it('leaves the leader that it had turned to before', async () => {
      const follower = await memberThatIs('follower');
      await faults['out of space'](follower);
      await work();
      cluster.disk(follower).freeUp();
      await cluster.time.advance('3s');
      await faults[fault](await memberThatIs('leader'));
      expect(await work()).toBeLessThan(2_500);
    });
  });
});
