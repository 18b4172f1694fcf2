import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '../random/seeded-random.ts';
import { type DamageKind, damageFile, damageKinds } from './damage-file.ts';
import { MemoryDisk } from './memory-disk.ts';

/** Two records in a preallocated file. */
const intact = Buffer.alloc(8192).fill('a', 0, 10).fill('b', 512, 522);
const seeds = Array.from({ length: 20 }, (_, seed) => seed);

async function damaged(kind: DamageKind, seed: number, content = intact) {
  const disk = new MemoryDisk();
  await disk.writeFile('log/1', content);
  const text = await damageFile(disk, 'log/1', kind, new SeededRandom(seed));
  const bytes = await disk.readFile('log/1');
  return { text, bytes: bytes && Buffer.from(bytes), numbers: text?.match(/(?<= )\d+/g)?.map(Number) ?? [] };
}

describe('damageFile', () => {
  it('flips the bit that it names, in a byte that holds data', async () => {
    for (const seed of seeds) {
      const { bytes, numbers } = await damaged('flip', seed);
      const [bit = 0, offset = 0] = numbers;
      expect(intact[offset]).not.toBe(0);
      const expected = Buffer.from(intact).fill(intact.readUInt8(offset) ^ (1 << bit), offset, offset + 1);
      expect(bytes?.equals(expected)).toBe(true);
    }
  });

  it('truncates within the data', async () => {
    for (const seed of seeds) {
      const { bytes, numbers } = await damaged('truncate', seed);
      expect(numbers[1]).toBeLessThan(522);
      expect(bytes?.equals(intact.subarray(0, numbers[1]))).toBe(true);
    }
  });

  it('zeroes data, and keeps the length', async () => {
    for (const seed of seeds) {
      const { bytes, numbers } = await damaged('zero', seed);
      const [first = 0, last = 0] = numbers;
      expect(intact[first]).not.toBe(0);
      expect(bytes?.equals(Buffer.from(intact).fill(0, first, last + 1))).toBe(true);
    }
  });

  it('removes the file', async () => {
    expect(await damaged('remove', 1)).toMatchObject({ text: 'removed log/1', bytes: undefined });
  });

  it.each(damageKinds)('%s leaves a file without data alone, and says so', async (kind) => {
    expect(await damaged(kind, 1, Buffer.alloc(8))).toMatchObject({ text: undefined, bytes: Buffer.alloc(8) });
  });
});
