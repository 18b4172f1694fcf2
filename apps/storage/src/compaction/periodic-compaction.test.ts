import { expect, it } from '@jest/globals';
import { KvStore } from '@orrery/kv';
import { storagev1 } from '@orrery/proto';
import { VirtualTime } from '@orrery/runtime';
import { PeriodicCompaction } from './periodic-compaction.ts';

/** Each write adds one revision and one byte, and nothing is freed. */
function growingStore() {
  const time = new VirtualTime();
  const compacted: number[] = [];
  const store = { revision: 0, bytesUsed: 0, revisionOlderThan: () => 0 };
  const compaction = new PeriodicCompaction({
    timers: time,
    intervalMs: 1_000,
    crowdedBytes: 800,
    store,
    leads: () => true,
    revision: () => store.revision,
    compact: async (upTo) => compacted.push(upTo),
  });
  compaction.start();
  const growTo = (size: number) => {
    while (store.revision < size) {
      store.revision += 1;
      store.bytesUsed += 1;
      compaction.wake();
    }
  };
  return { time, compacted, growTo };
}

it('keeps the history of a whole interval in a store that has room', async () => {
  const { time, compacted, growTo } = growingStore();
  growTo(300);
  await time.advance(1_000);
  growTo(800);
  expect(compacted).toEqual([]);
  await time.advance(1_000);
  expect(compacted).toEqual([300]);
});

it('compacts a crowded store as it grows, although no time passes, and keeps the newest history', () => {
  const { compacted, growTo } = growingStore();
  growTo(1_050);
  expect(compacted).toEqual([801, 902]);
});

it.each([
  ['history that is older than an interval', [100, 200, 900, 1_500], [3]],
  ['only recent history', [100, 200, 1_100], []],
  ['history from before the clock was set back', [9_000, 9_100, 100], [3]],
  ['a backup that was just restored', [0, 0, 9_000], []],
  ['a backup that was restored long ago', [0, 0, 100, 9_000], [4]],
])('a new leader of %s compacts what is due, once the registry log has it', async (_, times, due) => {
  const [store, timers] = [new KvStore(), new VirtualTime()];
  const value = storagev1.TxnRequest.fromPartial({
    success: [{ operation: { $case: 'put', value: { key: Uint8Array.of(1) } } }],
  });
  for (const time of times) store.apply({ $case: 'txn', value }, { time });
  const compacted: number[] = [];
  let [leads, published] = [false, 2];
  const compaction = new PeriodicCompaction({
    timers,
    intervalMs: 1_000,
    crowdedBytes: 1,
    store,
    leads: () => leads,
    revision: () => published,
    compact: async (upTo) => compacted.push(upTo),
  });
  compaction.start();
  await timers.advance(900);
  leads = true;
  compaction.wake();
  expect(compacted).toEqual([]);
  published = store.revision;
  compaction.wake();
  compaction.wake();
  await timers.advance(999);
  expect(compacted).toEqual(due);
  await timers.advance(1);
  expect(compacted).toEqual([...due, store.revision]);
});
