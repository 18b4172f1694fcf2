import type { Range } from '../spans.ts';
import { type ByteSource, encodeFrame, FrameKind, frameHeaderBytes, numbersOf, readPayload } from './frames.ts';
import { indexBytes, type SegmentIndex } from './segment-index.ts';

/**
 * A checkpoint, which is the state at `first`, and the change of each later revision up to `last`. It needs no other segment.
 *
 * Its frames: the checkpoint's blocks, `checkpoint`, the blocks of changes and, once it is sealed, `index` and `summary`.
 */
export interface Segment extends SegmentSummary {
  /** For messages. */
  readonly name: string;
  /** Only while it is written: its index, and the records behind its last block. */
  readonly unsealed?: { readonly index: SegmentIndex; readonly pending: readonly Uint8Array[] };
  open(): Promise<ByteSource & { close(): Promise<void> }>;
}

export interface SegmentSummary extends Range {
  /** In the checkpoint. */
  readonly objectCount: number;
  readonly blockCount: number;
  /** Of everything before the index. */
  readonly dataBytes: number;
}

const summaryBytes = frameHeaderBytes + 7 * 8;

export function recordCount({ objectCount, first, last }: SegmentSummary): number {
  return objectCount + last.revision - first.revision;
}

export function sealedBytes(summary: SegmentSummary): number {
  return summary.dataBytes + indexBytes(summary.blockCount, recordCount(summary)) + summaryBytes;
}

export function encodeSummary({ first, last, objectCount, blockCount, dataBytes }: SegmentSummary): Buffer {
  const moments = [first.revision, first.timeMs, last.revision, last.timeMs];
  return encodeFrame(FrameKind.summary, Float64Array.of(...moments, objectCount, blockCount, dataBytes));
}

/** Of the sealed segment that ends at `end`; `undefined` where none does. */
export async function readSummary(source: ByteSource, end: number): Promise<SegmentSummary | undefined> {
  const payload = await readPayload(source, FrameKind.summary, end - summaryBytes, summaryBytes);
  const numbers = payload && numbersOf(payload);
  if (!numbers?.every(isCount)) return undefined;
  const [revision = 0, timeMs = 0, lastRevision = 0, lastTimeMs = 0, objectCount = 0, blockCount = 0, dataBytes = 0] =
    numbers;
  const last = { revision: lastRevision, timeMs: lastTimeMs };
  const summary = { first: { revision, timeMs }, last, objectCount, blockCount, dataBytes };
  return lastRevision >= revision && sealedBytes(summary) <= end ? summary : undefined;
}

export function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}
