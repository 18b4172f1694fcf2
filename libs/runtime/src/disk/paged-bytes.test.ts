import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { PagedBytes } from './paged-bytes.ts';

const size = 1_200_000;
const offsets = fc.oneof(
  fc.nat(size / 2),
  fc.tuple(fc.nat(2), fc.integer({ min: 0, max: 2 })).map(([page, near]) => Math.max(0, page * 256 * 1024 + near - 1)),
);
const steps = fc.record({
  offset: offsets,
  length: offsets,
  byte: fc.integer({ min: 1, max: 255 }),
  cuts: fc.boolean(),
});

it('paged bytes read as a plain buffer does, whatever was compressed meanwhile', async () => {
  await fc.assert(
    fc.property(fc.array(steps, { maxLength: 8 }), offsets, (all, from) => {
      const [paged, plain] = [new PagedBytes(), Buffer.alloc(size)];
      for (const { offset, length, byte, cuts } of all) {
        const data = Buffer.alloc(length, Uint8Array.of(byte, 1, 2));
        paged.write(offset, data);
        plain.set(data, offset);
        if (cuts) paged.zeroFrom(length);
        if (cuts) plain.fill(0, length);
      }
      expect(plain.subarray(from).equals(paged.read(from, size - from))).toBe(true);
    }),
    { seed: 1, numRuns: 60 },
  );
});
