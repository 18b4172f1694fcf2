import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@orrery/runtime';
import { type RecordMoves, SlabArena } from './slab-arena.ts';

interface Place {
  slab: number;
  offset: number;
  readonly bytes: Buffer;
}

describe('the slab arena', () => {
  it.each([
    ['plain', undefined],
    ['compressed', 1024 * 1024],
  ])(
    'keeps every record as it was written, through moves, and frees what is not used: %s slabs',
    (_, plainBytesMax) => {
      const random = new SeededRandom(3);
      const arena = new SlabArena(4 * 1024 * 1024, plainBytesMax);
      const places = new Map<number, Place>();
      const reclaim = () =>
        arena.reclaim(
          {
            isAt: (owner, slab, offset) => places.get(owner)?.slab === slab && places.get(owner)?.offset === offset,
            moved: (owner, slab, offset) => Object.assign(places.get(owner) as Place, { slab, offset }),
          },
          64 * 1024,
        );
      const views: [Uint8Array, Buffer][] = [];
      for (let owner = 0; owner < 12_000; owner++) {
        const length = random.integer(200) === 0 ? 300_000 + random.integer(50_000) : 1 + random.integer(3_000);
        const bytes = Buffer.alloc(length, owner % 251);
        const offset = arena.reserve(owner, length);
        arena.bytes(arena.reservedSlab).set(bytes, offset);
        places.set(owner, { slab: arena.reservedSlab, offset, bytes });
        if (owner % 500 === 0) views.push([arena.bytes(arena.reservedSlab).subarray(offset, offset + length), bytes]);
        // One in five stays for good.
        const old = owner - 400;
        const gone = old % 5 === 0 ? undefined : places.get(old);
        if (gone === undefined) continue;
        places.delete(old);
        arena.release(gone.slab, gone.bytes.length);
        reclaim();
      }
      while (reclaim());
      for (const { slab, offset, bytes } of places.values()) {
        expect(bytes.equals(arena.read(slab, offset, bytes.length))).toBe(true);
      }
      // What somebody still looks at has not changed, although its slab may be gone.
      for (const [view, bytes] of views) expect(bytes.equals(view)).toBe(true);
      const used = [...places.values()].reduce((sum, { bytes }) => sum + bytes.length + 8, 0);
      expect(arena.bytesUsed).toBe(used);
      expect(arena.bytesAllocated).toBeLessThan(used / 0.75 + 8 * 1024 * 1024);
      for (const { slab, bytes } of places.values()) arena.release(slab, bytes.length);
      expect(arena.bytesUsed).toBe(0);
      expect(arena.bytesAllocated).toBeLessThanOrEqual(4 * 1024 * 1024);
    },
  );

  it('gives back the slab that it appends to when most of its records are released', () => {
    const arena = new SlabArena();
    const places = Array.from({ length: 600 }, (_, owner) => {
      const offset = arena.reserve(owner, 100_000);
      arena.bytes(arena.reservedSlab).fill(owner, offset, offset + 100_000);
      return { slab: arena.reservedSlab, offset };
    });
    const kept = places.pop() ?? { slab: -1, offset: 0 };
    for (const { slab } of places) arena.release(slab, 100_000);
    const moves: RecordMoves = {
      isAt: (owner) => owner === places.length,
      moved: (_, slab, offset) => Object.assign(kept, { slab, offset }),
    };
    while (arena.reclaim(moves, 64 * 1024));
    expect(arena.bytesAllocated).toBe(arena.bytesUsed);
    const record = arena.bytes(kept.slab).subarray(kept.offset, kept.offset + 100_000);
    expect(record.equals(Buffer.alloc(100_000, places.length))).toBe(true);
  });

  it('compresses its oldest slabs beyond the limit, and no others', () => {
    const arena = new SlabArena(256 * 1024, 1024 * 1024);
    const places = Array.from({ length: 2_000 }, (_, owner) => {
      const bytes = Buffer.from(`record ${owner};`.repeat(400));
      const offset = arena.reserve(owner, bytes.length);
      arena.bytes(arena.reservedSlab).set(bytes, offset);
      return { slab: arena.reservedSlab, offset, bytes };
    });
    // Two reads of a plain record are the same memory; a compressed one is copied, maybe into one pool.
    const isPlain = ({ slab, offset }: Place) => {
      const [short, long] = [arena.read(slab, offset, 1), arena.read(slab, offset, 5_000)];
      return short.buffer === long.buffer && short.byteOffset === long.byteOffset;
    };
    const plain = places.filter((place) => place.offset < 50_000 && isPlain(place));
    expect(plain.at(0)).not.toBe(places[0]);
    expect(new Set(plain.map(({ slab }) => slab)).size).toBeLessThanOrEqual(6);
    expect(plain.at(-1)?.slab).toBe(places.at(-1)?.slab);
    for (const { slab, offset, bytes } of places)
      expect(bytes.equals(arena.read(slab, offset, bytes.length))).toBe(true);
  });

  it('sets aside little for little', () => {
    const arena = new SlabArena();
    arena.reserve(1, 100);
    expect(arena.bytesAllocated).toBeLessThanOrEqual(64 * 1024);
  });
});
