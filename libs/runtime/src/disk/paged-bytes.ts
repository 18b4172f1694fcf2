import { PackedBytes } from '../collections/packed-bytes.ts';
import { interned } from '../text/interned.ts';

const pageBytes = 256 * 1024;
/** A first write up to this size is kept as latin1 text: most such files never change, many are equal, and a buffer costs more than their content. */
export const textBytesMax = 4096;

type Page = Uint8Array | PackedBytes | string;

/** Bytes that are zero until they are written. A file that grows at its end, as a log does, keeps all but its last page compressed. */
export class PagedBytes {
  /** A page may be missing, or shorter than `pageBytes`: the rest is zeros. */
  private readonly pages: (Page | undefined)[] = [undefined];

  /** A copy. */
  read(offset: number, length: number): Uint8Array {
    const data = new Uint8Array(length);
    for (let done = 0; done < length;) {
      const [index, start, count] = placeOf(offset + done, length - done);
      const page = this.pages[index];
      if (page) data.set(bytesOf(page).subarray(start, start + count), done);
      done += count;
    }
    return data;
  }

  write(offset: number, data: Uint8Array): void {
    if (offset === 0 && data.length <= textBytesMax && this.pages[0] === undefined) {
      this.pages[0] = interned(Buffer.from(data).toString('latin1'));
      return;
    }
    for (let done = 0; done < data.length;) {
      const [index, start, count] = placeOf(offset + done, data.length - done);
      this.writable(index, start + count).set(count === data.length ? data : data.subarray(done, done + count), start);
      done += count;
    }
  }

  zeroFrom(offset: number): void {
    const [index, start] = placeOf(offset, 0);
    if (index >= this.pages.length) return;
    this.pages.length = index + 1;
    if (this.pages[index]) this.writable(index, 0).fill(0, start);
  }

  private writable(index: number, length: number): Uint8Array {
    const spare = index >= this.pages.length ? this.packLast() : undefined;
    const page = this.pages[index];
    const bytes = page === undefined ? undefined : bytesOf(page);
    if (bytes !== undefined && bytes === page && length <= bytes.length) return bytes;
    const size = index > 0 ? pageBytes : Math.min(pageBytes, Math.max(length, 2 * (bytes?.length ?? 0)));
    const grown = spare?.length === size ? spare.fill(0) : new Uint8Array(size);
    if (bytes) grown.set(bytes);
    this.pages[index] = grown;
    return grown;
  }

  /** Returns the buffer that this frees. */
  private packLast(): Uint8Array | undefined {
    const last = this.pages.at(-1);
    if (typeof last !== 'object' || last instanceof PackedBytes) return undefined;
    this.pages[this.pages.length - 1] = new PackedBytes(last);
    return last;
  }
}

function bytesOf(page: Page): Uint8Array {
  if (typeof page === 'string') return Buffer.from(page, 'latin1');
  return page instanceof PackedBytes ? page.bytes : page;
}

/** The page of `offset`, the offset within it, and how much of `length` fits there. */
function placeOf(offset: number, length: number): [index: number, start: number, count: number] {
  const start = offset % pageBytes;
  return [Math.floor(offset / pageBytes), start, Math.min(length, pageBytes - start)];
}
