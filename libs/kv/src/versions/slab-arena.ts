import { invariant } from '@orrery/runtime';
import { blockBytes, PackedSlab, UnpackedBlocks } from './packed-slab.ts';

/**
 * A slab's largest size; the first ones are smaller, so that a small store is small. Just more than what glibc's malloc ever takes from its own heap
 * (`DEFAULT_MMAP_THRESHOLD_MAX`): smaller ones would stay with the process after they were freed. What was never written takes no memory.
 */
const SLAB_BYTES_MAX = 33 * 1024 * 1024;
const SLAB_BYTES_MIN = 64 * 1024;
/** A larger record gets a slab of exactly its size. */
const SHARED_RECORD_BYTES_MAX = 256 * 1024;
/** A slab of which less than this share is in use is emptied, so that its memory can be given back. */
const FILL_MIN = 0.75;
/** The slab that is appended to is emptied too when it has more dead bytes than this and than live ones: a quiet store takes hours to fill it. */
const DEAD_BYTES_MAX = 1024 * 1024;
/** Owner (u32) and length (u32) before each record: who empties a slab finds its records by them. */
const HEAD_BYTES = 8;
/** Beyond this, the oldest slabs are compressed. API servers read from their caches, so old records are rarely read. */
const PLAIN_BYTES_MAX = 256 * 1024 * 1024;

interface Slab {
  bytes: Buffer | PackedSlab;
  readonly size: number;
  /** End of the last record. */
  used: number;
  /** Bytes of records that are still wanted, with their heads. */
  live: number;
}

/** Where a record went when its slab was emptied. */
export interface RecordMoves {
  isAt(owner: number, slab: number, offset: number): boolean;
  moved(owner: number, slab: number, offset: number): void;
}

/**
 * Bytes off the JavaScript heap: records are appended to large buffers, which the garbage collector never looks into. Bytes that were written
 * once never change, so views into a slab stay valid as long as somebody holds them, also after the arena has let the slab go.
 */
export class SlabArena {
  #slabs: (Slab | undefined)[] = [];
  readonly #freeIds: number[] = [];
  /** The slab that records are appended to; -1: none yet. */
  #current = -1;
  #reserved = -1;
  #used = 0;
  #allocated = 0;
  /** Slabs that hold too little. */
  readonly #sparse = new Set<number>();
  /** How far the slab that is being emptied has been read. */
  #emptying: { readonly slab: number; offset: number } | undefined;
  /** The slabs that are not compressed, oldest first, and their size. */
  readonly #plain = new Set<Slab>();
  #plainBytes = 0;
  /** The slab that is being compressed, a block at a time. */
  #packing: { readonly slab: Slab; readonly packed: PackedSlab; dueBytes: number } | undefined;
  readonly #unpacked = new UnpackedBlocks();

  constructor(
    private readonly slabBytesMax = SLAB_BYTES_MAX,
    private readonly plainBytesMax = PLAIN_BYTES_MAX,
  ) {}

  /** Bytes of the records in use. */
  get bytesUsed(): number {
    return this.#used;
  }
  /** Bytes of all slabs, without what was never written, and as if none were compressed. */
  get bytesAllocated(): number {
    const current = this.#slabs[this.#current];
    return current === undefined ? this.#allocated : this.#allocated - (current.size - current.used);
  }
  /** The slab of the last reservation. */
  get reservedSlab(): number {
    return this.#reserved;
  }

  /** To write the last reservation. */
  bytes(slab: number): Buffer {
    const bytes = this.#slabs[slab]?.bytes;
    invariant(bytes !== undefined && !(bytes instanceof PackedSlab), `slab ${slab} is gone or compressed`);
    return bytes;
  }

  read(slab: number, offset: number, length: number): Uint8Array {
    const bytes = this.#slabs[slab]?.bytes;
    invariant(bytes !== undefined, `slab ${slab} is gone`);
    const plain = bytes instanceof PackedSlab ? bytes.read(offset, length) : bytes;
    return new Uint8Array(plain.buffer, plain.byteOffset + (plain === bytes ? offset : 0), length);
  }

  /** Makes room for a record in `reservedSlab` and returns where it begins. `owner` (u32) names it when it has to move. */
  reserve(owner: number, length: number): number {
    const bytes = HEAD_BYTES + length;
    if (this.#plainBytes > this.plainBytesMax) this.#packOldest(2 * bytes);
    const slab = this.#slabFor(bytes);
    const at = slab.used;
    const head = this.bytes(this.#reserved);
    head.writeUInt32LE(owner, at);
    head.writeUInt32LE(length, at + 4);
    slab.used += bytes;
    slab.live += bytes;
    this.#used += bytes;
    return at + HEAD_BYTES;
  }

  release(slabId: number, length: number): void {
    const slab = this.#slabs[slabId];
    invariant(slab !== undefined, `slab ${slabId} is gone`);
    slab.live -= HEAD_BYTES + length;
    this.#used -= HEAD_BYTES + length;
    if (slabId !== this.#current) this.#noticeSparse(slabId, slab);
  }

  /** Empties sparse slabs, copying at most about `bytesMax`. True: there is more to do. */
  reclaim(moves: RecordMoves, bytesMax: number): boolean {
    this.#closeIfMostlyDead();
    let copied = 0;
    while (copied < bytesMax) {
      const from = this.#nextSparse();
      if (from === undefined) return false;
      copied += this.#moveOne(from, moves);
    }
    return this.#sparse.size > 0;
  }

  /** Compresses about so many bytes: more than are written, so that it catches up. */
  #packOldest(bytes: number): void {
    this.#packing ??= this.#nextToPack();
    const packing = this.#packing;
    if (packing === undefined) return;
    const { slab, packed } = packing;
    for (packing.dueBytes += bytes; packing.dueBytes >= blockBytes; packing.dueBytes -= blockBytes) {
      if (packed.packNext((slab.bytes as Buffer).subarray(0, slab.used))) continue;
      slab.bytes = packed;
      this.#forgetPlain(slab);
      return;
    }
  }

  #nextToPack() {
    for (const slab of this.#plain) {
      if (slab !== this.#slabs[this.#current]) return { slab, packed: new PackedSlab(this.#unpacked), dueBytes: 0 };
    }
    return undefined;
  }

  #forgetPlain(slab: Slab): void {
    if (this.#plain.delete(slab)) this.#plainBytes -= slab.size;
    if (this.#packing?.slab === slab) this.#packing = undefined;
  }

  #closeIfMostlyDead(): void {
    const id = this.#current;
    const slab = this.#slabs[id];
    if (slab === undefined || slab.used - slab.live <= Math.max(DEAD_BYTES_MAX, slab.live)) return;
    this.#current = -1;
    this.#noticeSparse(id, slab);
  }

  #slabFor(bytes: number): Slab {
    if (bytes > SHARED_RECORD_BYTES_MAX) return this.#open(bytes);
    const current = this.#slabs[this.#current];
    if (current !== undefined && current.used + bytes <= current.size) {
      this.#reserved = this.#current;
      return current;
    }
    const before = this.#current;
    // A small store grows by a sixteenth at a time.
    const step = this.#allocated < this.slabBytesMax ? this.#allocated >>> 4 : this.#allocated;
    const size = Math.min(this.slabBytesMax, Math.max(SLAB_BYTES_MIN, bytes, step));
    const slab = this.#open(size);
    this.#current = this.#reserved;
    if (current !== undefined) this.#noticeSparse(before, current);
    return slab;
  }

  #open(size: number): Slab {
    const slab = { bytes: Buffer.allocUnsafeSlow(size), size, used: 0, live: 0 };
    const id = this.#freeIds.pop() ?? this.#slabs.length;
    this.#slabs[id] = slab;
    this.#allocated += size;
    this.#plain.add(slab);
    this.#plainBytes += size;
    this.#reserved = id;
    return slab;
  }

  #noticeSparse(id: number, slab: Slab): void {
    if (slab.live === 0) this.#drop(id, slab);
    else if (slab.live < slab.size * FILL_MIN && slab.size <= this.slabBytesMax) this.#sparse.add(id);
  }

  #drop(id: number, slab: Slab): void {
    this.#slabs[id] = undefined;
    this.#freeIds.push(id);
    this.#sparse.delete(id);
    this.#allocated -= slab.size;
    this.#forgetPlain(slab);
    if (this.#emptying?.slab === id) this.#emptying = undefined;
  }

  #nextSparse(): { readonly slab: number; offset: number } | undefined {
    if (this.#emptying !== undefined) return this.#emptying;
    const next = this.#sparse.keys().next();
    if (next.done) return undefined;
    this.#emptying = { slab: next.value, offset: 0 };
    return this.#emptying;
  }

  /** Moves the next record, if it is wanted. Returns the bytes looked at. The slab goes with its last record. */
  #moveOne(from: { readonly slab: number; offset: number }, moves: RecordMoves): number {
    const slab = this.#slabs[from.slab];
    invariant(slab !== undefined && from.offset < slab.used, `slab ${from.slab} has records beyond ${from.offset}`);
    const { buffer, byteOffset } = this.read(from.slab, from.offset, HEAD_BYTES);
    const head = new DataView(buffer, byteOffset, HEAD_BYTES);
    const [owner, length] = [head.getUint32(0, true), head.getUint32(4, true)];
    const at = from.offset + HEAD_BYTES;
    from.offset = at + length;
    if (!moves.isAt(owner, from.slab, at)) return HEAD_BYTES;
    const to = this.reserve(owner, length);
    const target = this.#reserved;
    this.bytes(target).set(this.read(from.slab, at, length), to);
    moves.moved(owner, target, to);
    this.release(from.slab, length);
    return HEAD_BYTES + length;
  }
}
