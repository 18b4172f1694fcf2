import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { encodeFile, FileDecoder } from './file-format.ts';

const someSections = fc.array(fc.array(fc.uint8Array({ maxLength: 40 }), { maxLength: 3 }), {
  minLength: 1,
  maxLength: 3,
});
const firstLineBytes = 20;

async function decoded(file: Uint8Array, count: number, bytesMax?: number): Promise<Buffer[]> {
  const half = file.length >> 1;
  const decoder = await FileDecoder.open(Readable.from([file.subarray(0, half), file.subarray(half)]), 'f', bytesMax);
  const sections: Buffer[] = [];
  while (sections.length < count) sections.push(await decoder.wholeSection('a section', 4 * 2 ** 20));
  await decoder.end();
  return sections;
}

/** Checks a property of files and of a position in them. */
function forAnyFile(holds: (file: Buffer, sections: Uint8Array[][], at: number) => Promise<void>): Promise<void> {
  const property = fc.property(someSections, fc.nat(), async (sections, at) => {
    const file = await buffer(encodeFile(sections));
    await holds(file, sections, at % file.length);
  });
  return fc.assert(property);
}

it('reads the sections that were written', () =>
  forAnyFile(async (file, sections) => {
    expect(await decoded(file, sections.length)).toEqual(sections.map((parts) => Buffer.concat(parts)));
  }));

it('reports a file that ends anywhere else as truncated', () =>
  forAnyFile((file, { length }, at) =>
    expect(decoded(file.subarray(0, at), length)).rejects.toThrow('f is truncated'),
  ));

it('reports any changed bit', () =>
  forAnyFile(async (file, { length }, at) => {
    file.writeUInt8(file.readUInt8(at) ^ (1 << (at % 8)), at);
    await expect(decoded(file, length)).rejects.toThrow(
      at < firstLineBytes ? /not a file of|newer Orrery/ : 'f is damaged',
    );
  }));

it('reports frames that have changed places, and data after the end', async () => {
  const file = await buffer(encodeFile([[Buffer.alloc(2 ** 20, 1), Buffer.alloc(2 ** 20, 2)]]));
  const [second, third] = [1, 2].map((frames) => firstLineBytes + frames * (2 ** 20 + 12));
  const cuts = [[0, firstLineBytes], [second, third], [firstLineBytes, second], [third]];
  expect((await decoded(file, 1))[0]).toHaveLength(2 ** 21);
  await expect(decoded(Buffer.concat(cuts.map((cut) => file.subarray(...cut))), 1)).rejects.toThrow('is damaged');
  await expect(decoded(Buffer.concat([file, Buffer.from('x')]), 1)).rejects.toThrow('data after its end');
});

it('names a newer format', async () => {
  await expect(decoded(Buffer.from('orrery-cluster 0002\nanything'), 1)).rejects.toThrow('format 2 of a newer Orrery');
});

it('neither writes nor reads more than its limits', async () => {
  const sections = [[Buffer.alloc(5 * 2 ** 20)]];
  const file = await buffer(encodeFile(sections));
  await expect(buffer(encodeFile(sections, 2 ** 21))).rejects.toThrow('too large: the limit is 2 MiB');
  await expect(decoded(file, 1, 2 ** 21)).rejects.toThrow('f is too large: the limit is 2 MiB');
  await expect(decoded(file, 1)).rejects.toThrow('a section in f is too large: the limit is 4 MiB');
});

it('reads format 1 as it was first written', async () => {
  const file = Buffer.from(
    'b3JyZXJ5LWNsdXN0ZXIgMDAwMQoAAAAF////+mZpcnN0kHvZlwAAAAD/////EGTe5gAAAAD/////9l9xug==',
    'base64',
  );
  expect((await decoded(file, 2)).map(String)).toEqual(['first', '']);
});
