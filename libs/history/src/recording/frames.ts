import { crc32 } from 'node:zlib';
import { HistoryError } from '../history.ts';

/** Recordings consist of frames: the payload's length, a CRC-32 of kind and payload, the kind, the payload. Numbers are little-endian. */
export const FrameKind = { block: 1, checkpoint: 2, index: 3, summary: 4, end: 5, operations: 6 } as const;
export type FrameKind = (typeof FrameKind)[keyof typeof FrameKind];

export const frameHeaderBytes = 9;

/** A file, or a range of one. */
export interface ByteSource {
  /** Shorter only at the end. */
  read(offset: number, length: number): Promise<Uint8Array>;
}

export interface Frame {
  readonly kind: number;
  readonly payload: Buffer;
}

export function encodeFrame(kind: FrameKind, ...payload: readonly ArrayBufferView[]): Buffer {
  const frame = Buffer.concat([Buffer.alloc(frameHeaderBytes), ...payload.map(bytesOf)]);
  frame.writeUInt32LE(frame.length - frameHeaderBytes, 0);
  frame[8] = kind;
  frame.writeUInt32LE(crc32(frame.subarray(8)), 4);
  return frame;
}

/** The frame that `bytes` begin with; `undefined` where it is incomplete or its checksum is wrong. */
export function decodeFrame(bytes: Uint8Array): Frame | undefined {
  const frame = bytesOf(bytes);
  if (frame.length < frameHeaderBytes) return undefined;
  const end = frameHeaderBytes + frame.readUInt32LE(0);
  if (end > frame.length || crc32(frame.subarray(8, end)) !== frame.readUInt32LE(4)) return undefined;
  return { kind: frame.readUInt8(8), payload: frame.subarray(frameHeaderBytes, end) };
}

/** One read of `readFrames`, unless a frame is larger. Other work gets its turn between two reads. */
const readBytes = 1024 * 1024;

/** The frames of a source of `size` bytes, a batch for each read, up to the first that is incomplete or damaged. */
export async function* readFrames(source: ByteSource, size: number): AsyncGenerator<Frame[]> {
  for (let offset = 0, length = readBytes; ;) {
    let bytes = bytesOf(await source.read(offset, Math.min(length, size - offset)));
    const frames: Frame[] = [];
    for (let frame = decodeFrame(bytes); frame; frame = decodeFrame(bytes)) {
      frames.push(frame);
      offset += frameHeaderBytes + frame.payload.length;
      bytes = bytes.subarray(frameHeaderBytes + frame.payload.length);
    }
    yield frames;
    const needed = frameHeaderBytes + (bytes.length < frameHeaderBytes ? 0 : bytes.readUInt32LE(0));
    if (needed <= bytes.length || offset + needed > size || (frames.length === 0 && needed <= length)) return;
    length = Math.max(readBytes, needed);
  }
}

/** The payload of a frame of a known kind and size; `undefined` where something else is there. */
export async function readPayload(
  source: ByteSource,
  kind: FrameKind,
  offset: number,
  frameBytes: number,
): Promise<Buffer | undefined> {
  const frame = offset < 0 ? undefined : decodeFrame(await source.read(offset, frameBytes));
  return frame?.kind === kind && frame.payload.length === frameBytes - frameHeaderBytes ? frame.payload : undefined;
}

/** A copy, since typed arrays must be aligned. */
export function numbersOf(payload: Uint8Array): Float64Array {
  return new Float64Array(new Uint8Array(payload).buffer, 0, payload.length >>> 3);
}

export function bytesOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

export function damaged(name: string, problem: string, cause?: unknown): HistoryError {
  return new HistoryError('damaged', `the recording ${name} is damaged: ${problem}`, { cause });
}
