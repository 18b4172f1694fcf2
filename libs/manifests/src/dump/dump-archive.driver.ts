import { pipeline, type Transform } from 'node:stream';
import { createGunzip, createInflateRaw } from 'node:zlib';
import { ByteReader, readTar } from '@orrery/runtime/tar';
import { type ClusterDump, checkFileSize, dumpFileBytesMax } from './cluster-dump.ts';
import type { DumpFile } from './dump-file.driver.ts';
import { zipEntries } from './zip-directory.ts';

type Chunks = AsyncIterable<Uint8Array>;

interface Member {
  readonly path: string;
  readonly size: number;
  content(): Chunks;
}

const unpackedBytesMax = 16 * 2 ** 30;
const tooLarge = 'the archive unpacks to more than 16 GiB';
const chunkBytes = 2 ** 18;
const headBytes = 512;

export function isArchive(file: DumpFile): boolean {
  return formatOf(file.read(0, headBytes)) !== undefined;
}

/** Reads an archive as a stream. Nothing is written to disk and no link is followed, so its paths are only names. */
export async function readArchive(file: DumpFile, dump: ClusterDump): Promise<void> {
  const format = formatOf(file.read(0, headBytes));
  if (format === 'other') throw new Error('only tar, gzip and zip are supported: unpack it first');
  if (format === 'zip') return addMembers(zipMembers(file), file.name, dump);
  const unpacked = () => (format === 'gzip' ? through(chunksOf(file), createGunzip()) : chunksOf(file));
  if (formatOf(await firstBytes(unpacked(), headBytes)) === 'tar')
    return addMembers(tarMembers(unpacked()), file.name, dump);
  const bytes = await firstBytes(unpacked(), dumpFileBytesMax + 1);
  checkFileSize(bytes.length, file.name);
  dump.addFile(bytes, file.name);
}

function formatOf(bytes: Uint8Array): 'tar' | 'gzip' | 'zip' | 'other' | undefined {
  const head = Buffer.from(bytes).toString('latin1');
  if (head.startsWith('\x1f\x8b')) return 'gzip';
  if (head.startsWith('PK\x03\x04') || head.startsWith('PK\x05\x06')) return 'zip';
  if (head.startsWith('ustar', 257) && head.includes('\0')) return 'tar';
  return ['\xfd7zXZ', 'BZh', '\x28\xb5\x2f\xfd'].some((magic) => head.startsWith(magic)) ? 'other' : undefined;
}

async function addMembers(members: AsyncIterable<Member>, archive: string, dump: ClusterDump): Promise<void> {
  let total = 0;
  for await (const { path, size, content } of members) {
    total += size;
    if (!(size >= 0)) throw new Error('the archive is damaged');
    if (total > unpackedBytesMax) throw new Error(tooLarge);
    const name = `${archive}: ${path}`;
    const wanted = dump.admit(path, size, name);
    if (wanted === 0) continue;
    const reader = new ByteReader(content());
    await reader.skip(size - wanted);
    const bytes = await reader.take(wanted + 1);
    await reader.close();
    if (bytes.length !== wanted) throw new Error('the archive is damaged: a file does not have its declared size');
    dump.addMember(path, bytes, name);
  }
}

async function* tarMembers(source: Chunks): AsyncIterable<Member> {
  for await (const { path, type, size, sparse, content } of readTar(source))
    yield { path, size: type === 'file' && !sparse ? size : 0, content: () => content };
}

async function* zipMembers(file: DumpFile): AsyncIterable<Member> {
  for (const { path, size, isDeflated, start, end } of zipEntries(file.read, file.size)) {
    const stored = chunksOf(file, start, Math.min(end, file.size));
    yield { path, size, content: () => (isDeflated ? through(stored, createInflateRaw()) : stored) };
  }
}

async function* chunksOf(file: DumpFile, start = 0, end = file.size): Chunks {
  for (let at = start; at < end; at += chunkBytes) yield file.read(at, Math.min(chunkBytes, end - at));
}

async function* through(source: Chunks, decompressor: Transform): Chunks {
  let total = 0;
  // The loop gets the pipeline's error.
  for await (const chunk of pipeline(source, decompressor, () => undefined)) {
    total += chunk.length;
    if (total > unpackedBytesMax) throw new Error(tooLarge);
    yield chunk;
  }
}

async function firstBytes(source: Chunks, length: number): Promise<Uint8Array> {
  const reader = new ByteReader(source);
  return reader.take(length).finally(() => reader.close());
}
