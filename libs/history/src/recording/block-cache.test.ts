import { expect, it } from '@jest/globals';
import { registryv1 } from '@orrery/proto';
import { MemoryDisk, virtualHost } from '@orrery/runtime';
import { BlockCache } from './block-cache.ts';
import { Recording } from './recording.ts';
import type { BlockEntry } from './segment-index.ts';

const entryAt = (offset: number): BlockEntry => ({ offset, bytes: 1, firstRecord: offset, timeMs: 0 });

it('evicts the least recently used blocks beyond its size, counting the whole buffer of each', () => {
  const cache = new BlockCache(300);
  const [a, b, c, d] = [entryAt(0), entryAt(1), entryAt(2), entryAt(3)];
  const records = () => [new Uint8Array(100).subarray(0, 10)];
  for (const entry of [a, b, c]) cache.add(entry, records());
  cache.get(a);

  cache.add(d, records());

  expect([a, b, c, d].filter((entry) => cache.get(entry))).toEqual([a, c, d]);
});

it('keeps no block that is larger than itself', () => {
  const [cache, entry] = [new BlockCache(300), entryAt(0)];

  cache.add(entry, [new Uint8Array(301)]);

  expect(cache.get(entry)).toBeUndefined();
});

it("keeps a recorder's blocks while queries use them, and frees them afterwards", async () => {
  const disk = new MemoryDisk();
  let nowMs = 0;
  const clock = { now: () => nowMs, monotonic: () => nowMs };
  const forever = { bytesMax: 2 ** 40, ageMaxMs: 2 ** 40 };
  const recording = new Recording({ ...virtualHost({ seed: 1, disk }), clock }, forever);
  const pod = registryv1.Event.fromPartial({ type: registryv1.Event_Type.TYPE_ADDED, resource: 'pods', name: 'web' });
  await recording.checkpoint({ revision: 1, timeMs: 0 }, [[pod]]);
  const flushAfter = async (...delays: number[]) => {
    for (const delayMs of delays) {
      nowMs += delayMs;
      await recording.flush();
    }
  };
  await recording.objectsAt(1);
  // From here on, only the cache has the block.
  await (await disk.open('history-v1/0000000001.segment')).truncate(0);

  for (const delays of [[1, 1, 1], [10_000], [10_000]]) {
    await flushAfter(...delays);
    expect(await recording.objectsAt(1)).toMatchObject([{ name: 'web' }]);
  }
  await flushAfter(10_000, 10_000);
  await expect(recording.objectsAt(1)).rejects.toMatchObject({ reason: 'damaged' });
});
