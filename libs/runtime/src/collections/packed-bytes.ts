import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';

/** One of the fastest levels. Versions of API objects shrink to less than a twentieth. */
const params = { [constants.BROTLI_PARAM_QUALITY]: 1 };

/** Bytes that are rarely read, kept compressed. */
export class PackedBytes {
  /** Readers mostly go through a block in order. Weak, so that it costs nothing once they have left. */
  private unpacked: WeakRef<Uint8Array> | undefined;
  /** As latin1 text: a string has no buffer of its own to allocate and finalize. */
  private readonly packed: string;

  constructor(bytes: Uint8Array) {
    this.packed = brotliCompressSync(bytes, { params }).toString('latin1');
  }

  /** Do not change the result. */
  get bytes(): Uint8Array {
    const known = this.unpacked?.deref();
    if (known !== undefined) return known;
    const bytes = brotliDecompressSync(Buffer.from(this.packed, 'latin1'));
    this.unpacked = new WeakRef(bytes);
    return bytes;
  }
}
