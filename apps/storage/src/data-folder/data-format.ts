import { type Disk, tryParseJson } from '@orrery/runtime';
import { checksum } from '../wal/checksum.ts';
import { DataFormatError, ForeignDataError } from './data-format-errors.ts';
import type { DataIdentity } from './data-identity.ts';

/** Version of everything in the data folder. Raise it with each change that older releases cannot read. */
const DATA_FORMAT_VERSION = 2;

export const FORMAT_FILE = 'format.json';
/** The log cannot be read without the identity, so it is stored twice. */
export const COPY_FILE = 'format.copy.json';

/** What `format.json` says. */
export type DataFormat =
  /** Nobody has used the folder. */
  | { readonly kind: 'none' }
  /** As releases before snapshots wrote it: one log from the first entry on, in `wal/`. */
  | { readonly kind: 'version-1' }
  | CurrentFormat;

export interface CurrentFormat {
  readonly kind: 'current';
  readonly identity: DataIdentity;
  readonly begun: boolean;
  /** Present until the folder has caught up with the damaged one that it replaces. */
  readonly repair: Repair | undefined;
  /** Of the two files, those that exist and cannot be read. */
  readonly damaged: readonly string[];
  /** Do both files have this content? Releases before 0.5.0 wrote only one. */
  readonly isStoredTwice: boolean;
}

export interface Repair {
  /** What was found damaged. */
  readonly cause: string;
  /** The directory for the damaged files. */
  readonly keptIn: string;
  /** The damaged files may still be in their places. */
  readonly isMoving: boolean;
}

/** What a member is called, and how its folder is called in messages to the operator. */
export interface FolderOwner {
  readonly cluster: string;
  readonly member: string;
  readonly folder: string;
}

/** Throws `DataFormatError` and `ForeignDataError`. Changes nothing. */
export async function readDataFormat(disk: Disk, owner: FolderOwner): Promise<DataFormat> {
  const [first, copy] = [await readFormatFile(disk, FORMAT_FILE), await readFormatFile(disk, COPY_FILE)];
  if (first.text === undefined && copy.text === undefined) {
    const used =
      (await disk.list('wal')).length + (await disk.list('log')).length + (await disk.list('snapshots')).length;
    if (used > 0) throw new DataFormatError(owner.folder, 'unknown', DATA_FORMAT_VERSION);
    return { kind: 'none' };
  }
  const found = first.content ?? copy.content;
  if (found?.version === 1) return { kind: 'version-1' };
  if (found?.version !== DATA_FORMAT_VERSION) {
    throw new DataFormatError(owner.folder, String(found?.version ?? 'unknown'), DATA_FORMAT_VERSION);
  }
  const { cluster, member, salt, joined, begun, repair } = found;
  if (cluster !== owner.cluster || member !== owner.member) {
    const [theirs, ours] = [`${member} of cluster ${cluster}`, `${owner.member} of cluster ${owner.cluster}`];
    throw new ForeignDataError(owner.folder, theirs, ours);
  }
  return {
    kind: 'current',
    identity: { cluster, member, salt: Number(salt), joined: joined === true },
    begun: begun === true,
    repair,
    damaged: [first, copy].filter(({ text, content }) => text !== undefined && !content).map(({ path }) => path),
    isStoredTwice: first.text === copy.text,
  };
}

/** `begun`: from now on a folder without a log has lost it. The change takes effect with `format.json`, which is written last. */
export async function writeDataFormat(
  disk: Disk,
  identity: DataIdentity,
  begun: boolean,
  repair?: Repair,
): Promise<void> {
  const content = { format: 'orrery-storage', version: DATA_FORMAT_VERSION, ...identity, begun, repair };
  const bytes = new TextEncoder().encode(`${JSON.stringify({ ...content, checksum: checksumOf(content) })}\n`);
  await disk.writeFile(COPY_FILE, bytes);
  await disk.writeFile(FORMAT_FILE, bytes);
}

interface FormatFile extends Partial<DataIdentity> {
  readonly version?: unknown;
  readonly cluster: string;
  readonly member: string;
  readonly begun?: unknown;
  readonly repair?: Repair;
}

async function readFormatFile(disk: Disk, path: string) {
  const bytes = await disk.readFile(path);
  const text = bytes && new TextDecoder().decode(bytes);
  return { path, text, content: text === undefined ? undefined : parse(text) };
}

/** Releases before 0.5.0 wrote no checksum. */
function parse(text: string): FormatFile | undefined {
  const { checksum: sum, ...content }: FormatFile & { format?: unknown; checksum?: unknown } = Object(
    tryParseJson(text),
  );
  const isIntact = sum === undefined || sum === checksumOf(content);
  return isIntact && content.format === 'orrery-storage' ? content : undefined;
}

function checksumOf(content: object): number {
  return checksum(Buffer.from(JSON.stringify(content)));
}
