import { fieldsOf, type LogRecord, type LogSource } from '../records/log-record.ts';

type Row = [
  source: number,
  id: string,
  time: string,
  rank: number,
  stream: LogRecord['stream'],
  message: string,
  realTime?: string,
];

/** JSON, with each source once. */
export function encodeSegment(records: readonly LogRecord[]): Uint8Array {
  const sources = new Map<LogSource, number>();
  const rows = records.map(({ source, id, time, rank = 0, stream, message, realTime }): Row => {
    if (!sources.has(source)) sources.set(source, sources.size);
    const row: Row = [sources.get(source) as number, id, time, rank, stream, message];
    if (realTime !== undefined) row.push(realTime);
    return row;
  });
  return Buffer.from(JSON.stringify({ sources: [...sources.keys()], rows }));
}

/** Throws for a damaged file. */
export function decodeSegment(bytes: Uint8Array): LogRecord[] {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  const { sources, rows } = JSON.parse(text) as { sources: LogSource[]; rows: Row[] };
  return rows.map(([source, id, time, rank, stream, message, realTime]) => {
    return {
      id,
      time,
      realTime,
      rank,
      stream,
      message,
      fields: fieldsOf(message),
      source: sources[source] as LogSource,
    };
  });
}
