import { afterEach, describe, expect, it } from '@jest/globals';
import { storagev1 } from '@orrery/proto';
import { resizeMembers } from '../resizing/resize-members.ts';
import { StorageCluster } from '../testing/storage-cluster.ts';
import { awaitVoters, resetQuorumOf, restoreInto } from './replace-state.ts';

const three = ['storage-1', 'storage-2', 'storage-3'];
const bump = 1_000;

let cluster: StorageCluster;
afterEach(() => cluster.stop());

const running = (members = three, bus = cluster.client) => ({
  bus,
  subjects: cluster.subjects,
  host: cluster.host('storage-1'),
  members,
});
const allVote = () => cluster.settled(awaitVoters(running(), 20_000));

async function fileOf(chunks: AsyncIterable<Uint8Array>) {
  const bytes = Buffer.concat(await Array.fromAsync(chunks));
  return {
    size: bytes.length,
    read: async (offset: number, length: number) => bytes.subarray(offset, offset + length),
  };
}

/** Three members with one key. Those beyond `first` have joined. */
async function deploy(first = three): Promise<void> {
  const addedMembers = three.slice(first.length);
  cluster = new StorageCluster(three, 1, {
    members: first,
    joinsIfUnlisted: true,
    possibleMembers: three,
    addedMembers,
  });
  await cluster.start();
  await cluster.settled(Array.fromAsync(resizeMembers(running(), three, 20_000)));
  await allVote();
  await cluster.put('/kept', 'yes');
  await cluster.time.advance('1s');
}

async function loseVolumes(...members: string[]): Promise<void> {
  for (const member of members) {
    await cluster.kill(member);
    await cluster.disk(member).remove('/');
  }
  await cluster.start(...members);
  await cluster.time.advance('10s');
}

async function expectEverywhere(content: object): Promise<void> {
  await allVote();
  await cluster.time.advance('1s');
  for (const member of three) expect(await cluster.read('/', member)).toEqual(content);
}

/** A connection that fails after so many steps. */
function breaking(steps: number) {
  const bus = cluster.broker.connect();
  const request = bus.request.bind(bus);
  bus.request = (subject, ...rest) =>
    subject.endsWith('.step') && steps-- <= 0 ? Promise.reject(new Error('interrupted')) : request(subject, ...rest);
  return running(three, bus);
}

describe('a deployed member that has lost its volume', () => {
  it.each([
    ['one of three first members', three, 'storage-2'],
    ['the only first member', ['storage-1'], 'storage-1'],
    ['a member that was added', ['storage-1'], 'storage-3'],
  ])('rejoins by itself if it is %s', async (_, first, member) => {
    await deploy(first);
    await loseVolumes(member);
    await expectEverywhere({ '/kept': 'yes' });
    await cluster.kill(three.find((name) => name !== member) ?? '');
    await cluster.time.advance('10s');
    expect(await cluster.put('/later', 'yes')).toMatchObject({ $case: 'txn' });
  });

  it('founds no empty cluster as the only first member, while those that were added are down', async () => {
    await deploy(['storage-1']);
    for (const member of ['storage-2', 'storage-3']) await cluster.kill(member);
    await loseVolumes('storage-1');
    expect(cluster.health('storage-1')).toContain('waits for storage-2, storage-3');
    await cluster.start('storage-2', 'storage-3');
    await expectEverywhere({ '/kept': 'yes' });
  });

  it('founds no empty cluster with another such member, also while the third is down', async () => {
    await deploy();
    await cluster.kill('storage-1');
    await loseVolumes('storage-2', 'storage-3');
    expect(cluster.health('storage-2')).toContain('waits for storage-1');
    await cluster.start('storage-1');
    await cluster.time.advance('10s');
    expect(three.map((member) => cluster.raftStatus(member)?.leader)).toEqual(['', '', '']);
    await expect(allVote()).rejects.toThrow(/storage-2 does not vote: its data folder was lost/);
  });
});

describe('the reset of a quorum', () => {
  const reset = (members = running()) => cluster.settled(resetQuorumOf(members, fileOf, bump));

  it('changes nothing while one exists, or while a member does not run', async () => {
    await deploy();
    expect(await reset()).toBeUndefined();
    for (const member of ['storage-2', 'storage-3']) await cluster.kill(member);
    await cluster.time.advance('10s');
    await expect(reset()).rejects.toThrow('storage-2, storage-3 must run');
    await cluster.start('storage-2', 'storage-3');
    await expectEverywhere({ '/kept': 'yes' });
  });

  it.each([0, 2, 4, 5, 7, 9, 10, 11])(
    'keeps the data after an interruption at step %d and a power cut',
    async (steps) => {
      await deploy();
      await loseVolumes('storage-1', 'storage-3');
      await expect(reset(breaking(steps))).rejects.toThrow('repeat this command');
      await cluster.time.advance('1s');
      for (const member of three) await cluster.kill(member);
      await cluster.start();
      await reset();
      await expectEverywhere({ '/kept': 'yes' });
    },
  );
});

it('a restore replaces the state, with a revision beyond all earlier ones each time', async () => {
  await deploy();
  const file = await cluster.settled(fileOf(cluster.backup('storage-1')));
  const revision = async () =>
    (await cluster.respond({ $case: 'status', value: storagev1.StatusRequest.fromPartial({}) })).header?.revision ?? 0;
  for (const key of ['/first', '/second']) {
    await cluster.put(key, 'dropped');
    await cluster.time.advance('1s');
    const before = await revision();
    await cluster.settled(restoreInto(running(), file, bump));
    await expectEverywhere({ '/kept': 'yes' });
    expect(await revision()).toBeGreaterThanOrEqual(before + bump);
  }
});
