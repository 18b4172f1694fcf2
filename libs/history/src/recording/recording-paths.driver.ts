import { open, readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { DiskFullError, errorMessage, FileDisk } from '@orrery/runtime';
import { type History, HistoryError, type Span } from '../history.ts';
import { OperationFiles } from '../operations/operation-files.ts';
import { RequestLogFile } from '../requests/request-log-file.ts';
import { damaged } from './frames.ts';
import { isSegmentFile, segmentDirectory } from './recording.ts';
import { type RecordingOptions, readRecordingFile, writeRecordingFile } from './recording-file.ts';
import { readSummary, type Segment } from './segment.ts';
import { SegmentHistory } from './segment-history.ts';
import { type SegmentFile, SegmentWriter } from './segment-writer.ts';

/** An exported file, or a recorder's directory as it is now. Writes nothing and keeps no file open. Throws `HistoryError`. */
export async function openRecording(path: string): Promise<History> {
  const found = await reading(path, () => stat(path));
  if (found.isDirectory()) return openDirectory(path);
  if (!found.isFile()) throw new HistoryError('damaged', `${path} is not an Orrery recording`);
  return readRecordingFile(path, readOnlyFile(path, found.size));
}

/** Exports `history` with Secret values masked, readable by its owner only, and returns what the file covers. A failure leaves `path` as it was. */
export async function saveRecording(history: History, path: string, options?: RecordingOptions): Promise<Span> {
  const disk = new FileDisk(dirname(path));
  const unfinished = `${basename(path)}.${process.pid}.partial`;
  try {
    const file = await disk.open(unfinished);
    try {
      await file.truncate(0);
      const span = await writeRecordingFile(history, file, options).finally(() => file.close());
      await disk.rename(unfinished, basename(path));
      return span;
    } finally {
      await disk.remove(unfinished);
    }
  } catch (cause) {
    if (cause instanceof HistoryError) throw cause;
    const reason = cause instanceof DiskFullError ? 'no space left on the device' : errorMessage(cause);
    throw new HistoryError('invalid', `cannot write the recording ${path}: ${reason}`, { cause });
  }
}

async function openDirectory(path: string): Promise<History> {
  const list = (directory: string) => reading(directory, () => readdir(directory));
  const directory = (await list(path)).includes(segmentDirectory) ? join(path, segmentDirectory) : path;
  const names = (await list(directory)).filter(isSegmentFile).sort();
  const segments: Segment[] = [];
  for (const name of names) {
    const segment = await openSegment(join(directory, name));
    // The newest may be a checkpoint that is being written.
    if (segment) segments.push(segment);
    else if (name !== names.at(-1)) throw damaged(path, `${name} is truncated`);
  }
  if (segments.length === 0) throw new HistoryError('damaged', `the directory ${path} contains no Orrery recording`);
  const disk = new FileDisk(join(directory, '..'));
  return new SegmentHistory(segments, new OperationFiles(disk), new RequestLogFile(disk));
}

async function openSegment(path: string): Promise<Segment | undefined> {
  const file = readOnlyFile(path, (await reading(path, () => stat(path))).size);
  const summary = await readSummary(file, file.size);
  if (!summary) return SegmentWriter.recover(path, file);
  return { ...summary, name: path, open: async () => ({ read: file.read, close: async () => undefined }) };
}

function readOnlyFile(path: string, size: number): SegmentFile {
  const refuse = () => Promise.reject(new Error(`${path} is open for reading only`));
  const read = async (offset: number, length: number): Promise<Uint8Array> => {
    await using handle = await open(path, 'r');
    const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(length, size - offset)));
    return buffer.subarray(0, (await handle.read(buffer, 0, buffer.length, offset)).bytesRead);
  };
  return {
    size,
    read: (offset, length) => reading(path, () => read(offset, length)),
    append: refuse,
    truncate: refuse,
  };
}

async function reading<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    const reason = (cause as NodeJS.ErrnoException).code === 'ENOENT' ? 'no such file' : errorMessage(cause);
    throw new HistoryError('invalid', `cannot read the recording ${path}: ${reason}`, { cause });
  }
}
