import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { needsDynamicLoader } from './elf.ts';

const [load, dynamic, interpreter, headers] = [1, 2, 3, 6];

function binary(segments: readonly number[]): Buffer {
  const head = Buffer.alloc(64 + 56 * segments.length);
  head.write('\x7fELF\x02\x01', 'latin1');
  head.writeUInt32LE(64, 32);
  head.writeUInt16LE(56, 54);
  head.writeUInt16LE(segments.length, 56);
  for (const [index, type] of segments.entries()) head.writeUInt32LE(type, 64 + 56 * index);
  return head;
}

it.each([
  ['a dynamically linked binary', binary([headers, interpreter, load, dynamic]), true],
  ['a static binary', binary([load, load]), false],
  ['a static position-independent binary', binary([load, dynamic]), false],
  ['a script', Buffer.from('#!/bin/sh\n'.repeat(10)), false],
])('%s needs the dynamic loader: %#', (_, head, expected) => {
  expect(needsDynamicLoader(head)).toBe(expected);
});

it('does not throw on truncated or corrupt headers', async () => {
  const start = binary([]).subarray(0, 6);
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200, size: 'max' }), (rest) => {
      expect(() => needsDynamicLoader(Buffer.concat([start, rest]))).not.toThrow();
    }),
    { seed: 1, numRuns: 50 },
  );
});
