import { crc32 } from 'node:zlib';
import { ByteReader } from '@orrery/runtime/tar';
import { sizeText } from '../../terminal/with-progress.ts';

const format = 1;
const magic = 'orrery-cluster ';
const firstLine = Buffer.from(`${magic}${String(format).padStart(4, '0')}\n`);
const frameBytesMax = 2 ** 20;

/** Of a whole file. */
export const fileBytesMax = 64 * 2 ** 30;

/** A snapshot file cannot be written or read. The message says why. */
export class ClusterFileError extends Error {
  override readonly name = 'ClusterFileError';
}

export type Section = Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/**
 * A line with the format, and then the sections. Each is a run of frames that ends with an empty one. A frame has its length, the complement of that
 * length, its bytes, and the CRC-32 of all before it but the earlier CRCs. So a reader uses no byte that it has not verified.
 */
export async function* encodeFile(sections: Iterable<Section>, bytesMax = fileBytesMax): AsyncGenerator<Uint8Array> {
  let [checksum, bytes] = [crc32(firstLine), firstLine.length];
  const frame = (parts: readonly Uint8Array[], length: number): Buffer => {
    const whole = Buffer.concat([Buffer.alloc(8), ...parts], length + 12);
    whole.writeInt32BE(length, 0);
    whole.writeInt32BE(~length, 4);
    checksum = crc32(whole.subarray(0, -4), checksum);
    whole.writeUInt32BE(checksum, length + 8);
    bytes += whole.length;
    if (bytes > bytesMax) throw tooLarge('the snapshot', bytesMax);
    return whole;
  };
  yield firstLine;
  for (const section of sections) {
    let [parts, length] = [[] as Uint8Array[], 0];
    for await (const chunk of section)
      for (let at = 0; at < chunk.length;) {
        const part = chunk.subarray(at, at + frameBytesMax - length);
        parts.push(part);
        [at, length] = [at + part.length, length + part.length];
        if (length < frameBytesMax) continue;
        yield frame(parts, length);
        [parts, length] = [[], 0];
      }
    if (length > 0) yield frame(parts, length);
    yield frame([], 0);
  }
}

/** Reads the sections of a file in order. All methods throw `ClusterFileError`. */
export class FileDecoder {
  private checksum = crc32(firstLine);

  private constructor(
    private readonly input: ByteReader,
    /** For messages. */
    readonly name: string,
    private readonly bytesMax: number,
  ) {}

  static async open(source: AsyncIterable<Uint8Array>, name: string, bytesMax = fileBytesMax): Promise<FileDecoder> {
    const input = new ByteReader(source);
    const line = Buffer.from(await input.take(firstLine.length));
    if (line.equals(firstLine)) return new FileDecoder(input, name, bytesMax);
    if (line.equals(firstLine.subarray(0, line.length))) throw truncated(name, line.length);
    const found = line.toString('latin1').startsWith(magic) ? Number(line.subarray(magic.length).toString()) : 0;
    throw new ClusterFileError(
      found > format
        ? `${name} has format ${found} of a newer Orrery; this version reads format ${format}`
        : `${name} is not a file of orrery snapshot export`,
    );
  }

  /** The bytes read so far. */
  get position(): number {
    return this.input.position;
  }

  /** It must be read to its end before the next one. */
  async *section(): AsyncGenerator<Uint8Array> {
    for (let bytes = await this.frame(); bytes.length > 0; bytes = await this.frame()) yield bytes;
  }

  /** A section that has to fit in memory. `what` is for messages. */
  async wholeSection(what: string, bytesMax: number): Promise<Buffer> {
    const parts: Uint8Array[] = [];
    let length = 0;
    for await (const part of this.section()) {
      length += part.length;
      if (length > bytesMax) throw tooLarge(`${what} in ${this.name}`, bytesMax);
      parts.push(part);
    }
    return Buffer.concat(parts);
  }

  async end(): Promise<void> {
    if ((await this.input.next(1)).length > 0) throw this.damaged('it has data after its end');
  }

  private async frame(): Promise<Uint8Array> {
    const where = `its checksum does not match after byte ${this.position}`;
    const head = await this.take(8);
    const length = head.readInt32BE(0);
    if (head.readInt32BE(4) !== ~length || length < 0 || length > frameBytesMax) throw this.damaged(where);
    if (this.position + length + 4 > this.bytesMax) throw tooLarge(this.name, this.bytesMax);
    const rest = await this.take(length + 4);
    const bytes = rest.subarray(0, length);
    this.checksum = crc32(head, this.checksum);
    if (length > 0) this.checksum = crc32(bytes, this.checksum);
    if (rest.readUInt32BE(length) !== this.checksum) throw this.damaged(where);
    return bytes;
  }

  private async take(length: number): Promise<Buffer> {
    const bytes = await this.input.take(length);
    if (bytes.length < length) throw truncated(this.name, this.position);
    return Buffer.from(bytes.buffer, bytes.byteOffset, length);
  }

  private damaged(why: string): ClusterFileError {
    return new ClusterFileError(`${this.name} is damaged: ${why}`);
  }
}

export function tooLarge(what: string, bytesMax: number): ClusterFileError {
  return new ClusterFileError(`${what} is too large: the limit is ${sizeText(bytesMax)}`);
}

function truncated(name: string, bytes: number): ClusterFileError {
  return new ClusterFileError(`${name} is truncated: it ends after ${bytes} bytes`);
}
