import { expect, it } from '@jest/globals';
import { encodeFrame, FrameKind, readFrames } from './frames.ts';

const sizes = [10, 1024 * 1024 - 30, 0, 700_000, 3_000_000, 5];
const whole = Buffer.concat(sizes.map((size) => encodeFrame(FrameKind.block, Buffer.alloc(size, 7))));

async function sizesIn(bytes: Buffer): Promise<number[]> {
  const source = { read: async (offset: number, length: number) => bytes.subarray(offset, offset + length) };
  return (await Array.fromAsync(readFrames(source, bytes.length))).flat().map(({ payload }) => payload.length);
}

it('reads frames that cross and exceed a read, up to one that is cut off or damaged', async () => {
  expect(await sizesIn(whole)).toEqual(sizes);
  expect(await sizesIn(whole.subarray(0, -1))).toEqual(sizes.slice(0, -1));
  expect(await sizesIn(Buffer.from(whole).fill(0, 2_500_000, 2_500_001))).toEqual(sizes.slice(0, 4));
  expect(await sizesIn(Buffer.alloc(0))).toEqual([]);
});
