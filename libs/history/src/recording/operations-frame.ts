import { isRecord } from '@orrery/api/objects';
import { tryParseJson } from '@orrery/runtime';
import type { History, RequestLog } from '../history.ts';
import type { Operation } from '../operation.ts';
import { isOperation, type OperationSource } from '../operations/operation-files.ts';
import { requestLogsOf } from '../requests/request-log.ts';
import { type ByteSource, bytesOf, damaged, encodeFrame, FrameKind, frameHeaderBytes, readPayload } from './frames.ts';

/** The operations of an exported recording, and the size of their frame. */
interface OperationsFrame {
  readonly source: OperationSource;
  readonly requestLogs: RequestLog[];
  readonly bytes: number;
}

export const noOperations: OperationsFrame = { source: sourceOf([]), requestLogs: [], bytes: 0 };

/** A JSON array of `{ operation, details }`, and of `{ requestLog }`, which older releases skip. `undefined` where it would be empty. */
export async function encodeOperations(
  history: History,
  operations: readonly Operation[],
): Promise<Buffer | undefined> {
  const entries: unknown[] = [];
  for (const operation of operations) {
    const details = operation.kind === 'experiment' ? await history.detailsOf(operation.id) : undefined;
    entries.push({ operation, details });
  }
  for (const requestLog of (await history.requestLogs?.()) ?? []) entries.push({ requestLog });
  return entries.length > 0 ? encodeFrame(FrameKind.operations, Buffer.from(JSON.stringify(entries))) : undefined;
}

/** Throws `HistoryError`. */
export async function readOperations(name: string, file: ByteSource, offset: number): Promise<OperationsFrame> {
  const bytes = frameHeaderBytes + bytesOf(await file.read(offset, frameHeaderBytes)).readUInt32LE(0);
  const entries = tryParseJson((await readPayload(file, FrameKind.operations, offset, bytes))?.toString() ?? '');
  if (!Array.isArray(entries)) throw damaged(name, 'its operations cannot be read');
  const records = entries.filter(isRecord);
  return { source: sourceOf(records), requestLogs: requestLogsOf(records.map(({ requestLog }) => requestLog)), bytes };
}

function sourceOf(entries: readonly Record<string, unknown>[]): OperationSource {
  return {
    list: async () => entries.map(({ operation }) => operation).filter(isOperation),
    detailsOf: async (id) => entries.find(({ operation }) => isOperation(operation) && operation.id === id)?.details,
  };
}
