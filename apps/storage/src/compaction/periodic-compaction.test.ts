import { expect, it } from '@jest/globals';
import { VirtualTime } from '@orrery/runtime';
import { PeriodicCompaction } from './periodic-compaction.ts';

/** Each write adds one revision and one byte, and nothing is freed. */
function growingStore() {
  const time = new VirtualTime();
  const compacted: number[] = [];
  let revision = 0;
  const compaction = new PeriodicCompaction({
    timers: time,
    intervalMs: 1_000,
    crowdedBytes: 800,
    bytesUsed: () => revision,
    leads: () => true,
    revision: () => revision,
    compact: async (upTo) => compacted.push(upTo),
  });
  compaction.start();
  const growTo = (size: number) => {
    while (revision < size) {
      revision += 1;
      compaction.noticeGrowth();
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
