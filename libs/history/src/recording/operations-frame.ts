import { isRecord } from '@orrery/api/objects';
import type { History } from '../history.ts';
import { isOperation, jsonOf, type OperationSource } from '../operations/operation-files.ts';
import { type ByteSource, bytesOf, damaged, encodeFrame, FrameKind, frameHeaderBytes, readPayload } from './frames.ts';

/** The operations of an exported recording, and the size of their frame. */
interface OperationsFrame {
  readonly source: OperationSource;
  readonly bytes: number;
}

export const noOperations: OperationsFrame = { source: sourceOf([]), bytes: 0 };

/** A JSON array of `{ operation, details }`. `undefined` where there is no operation. */
export async function encodeOperations(history: History): Promise<Buffer | undefined> {
  const entries: unknown[] = [];
  for (const operation of await history.operations()) {
    const details = operation.kind === 'experiment' ? await history.detailsOf(operation.id) : undefined;
    entries.push({ operation, details });
  }
  return entries.length > 0 ? encodeFrame(FrameKind.operations, Buffer.from(JSON.stringify(entries))) : undefined;
}

/** Throws `HistoryError`. */
export async function readOperations(name: string, file: ByteSource, offset: number): Promise<OperationsFrame> {
  const bytes = frameHeaderBytes + bytesOf(await file.read(offset, frameHeaderBytes)).readUInt32LE(0);
  const entries = jsonOf((await readPayload(file, FrameKind.operations, offset, bytes))?.toString() ?? '');
  if (!Array.isArray(entries)) throw damaged(name, 'its operations cannot be read');
  return { source: sourceOf(entries.filter(isRecord)), bytes };
}

function sourceOf(entries: readonly Record<string, unknown>[]): OperationSource {
  return {
    list: async () => entries.map(({ operation }) => operation).filter(isOperation),
    detailsOf: async (id) => entries.find(({ operation }) => isOperation(operation) && operation.id === id)?.details,
  };
}
