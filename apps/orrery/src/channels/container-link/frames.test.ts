import { Readable } from 'node:stream';
import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { decodeFrames, encodeFrame } from './frames.driver.ts';

const decoded = (chunks: readonly Uint8Array[]): Promise<{ channel: number; data: Buffer }[]> =>
  Readable.from(decodeFrames(Readable.from(chunks))).toArray();
const frames = fc.array(fc.record({ channel: fc.nat(255), data: fc.uint8Array().map((data) => Buffer.from(data)) }));

it('finds the frames wherever the stream is split, and drops a cut last one', async () => {
  await fc.assert(
    fc.property(frames, fc.integer({ min: 1, max: 20 }), async (sent, size) => {
      const bytes = Buffer.concat(sent.map(({ channel, data }) => encodeFrame(channel, data)));
      const split = (all: Buffer) =>
        Array.from({ length: Math.ceil(all.length / size) }, (_, at) => all.subarray(at * size, (at + 1) * size));
      expect(await decoded(split(bytes))).toEqual(sent);
      expect(await decoded(split(bytes.subarray(0, -1)))).toEqual(sent.slice(0, -1));
    }),
    { seed: 91 },
  );
});

it('yields no more than it was given, whatever the bytes', async () => {
  const lowBytes = fc.uint8Array({ max: 2, maxLength: 200 });
  await fc.assert(
    fc.property(lowBytes, async (bytes) => {
      const again = Buffer.concat((await decoded([bytes])).map(({ channel, data }) => encodeFrame(channel, data)));
      expect(again).toEqual(Buffer.from(bytes.subarray(0, again.length)));
    }),
    { seed: 91 },
  );
});
