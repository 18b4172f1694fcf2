import { expect, it } from '@jest/globals';
import { raftv1 } from '@orrery/proto';
import { Life, MemoryLogger, SeededRandom, VirtualTime } from '@orrery/runtime';
import { WriteAheadLog } from '../../../apps/storage/src/wal/write-ahead-log.ts';
import { SimulatedDisk } from '../../../libs/sim/src/disk/simulated-disk.ts';

const options = { identity: { cluster: 'test', member: 'storage-1', salt: 7 }, allocateBytes: 0 };
const entries = (index: number) => [
  { index, term: 1, type: raftv1.Entry_Type.TYPE_NORMAL, data: new Uint8Array(2_000).fill(index) },
];

function machine(seed: number) {
  const time = new VirtualTime();
  const device = new SimulatedDisk(time, new SeededRandom(seed));
  const done = async <T>(work: Promise<T>): Promise<T> => {
    let isSettled = false;
    void Promise.allSettled([work]).then(() => {
      isSettled = true;
    });
    await time.runUntil(() => isSettled);
    return work;
  };
  const open = () => done(WriteAheadLog.open(device.mount(new Life(time)), new MemoryLogger(), options));
  return { device, done, open };
}

it.each([1, 2, 3, 4])(
  'a write whose sync failed and that a restart finds outlives a power cut (seed %i)',
  async (seed) => {
    const { device, done, open } = machine(seed);
    const first = await open();
    await done(first.wal.append({ entries: entries(1) }));
    device.syncFailure = 'once';
    await expect(done(first.wal.append({ entries: entries(2) }))).rejects.toThrow('EIO');

    const second = await open();
    expect(second.recovered.entries).toHaveLength(2);
    await done(second.wal.append({ entries: entries(3) }));
    device.crash();
    expect((await open()).recovered.entries).toEqual([1, 2, 3].flatMap(entries));
  },
);

it('a log opens on a full device, and goes on when there is room', async () => {
  const { device, done, open } = machine(1);
  await done((await open()).wal.append({ entries: entries(1) }));
  device.limit(0);
  const { wal } = await open();
  device.limit(undefined);
  await done(wal.append({ entries: entries(2) }));
  device.crash();
  expect((await open()).recovered.entries).toEqual([1, 2].flatMap(entries));
});
