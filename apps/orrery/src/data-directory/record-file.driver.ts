import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { FileDisk } from '@orrery/runtime';
import type { ClusterRecord, Lifetime, StoredOptions } from './cluster-record.ts';
import { explainingDenial, handOver } from './folder-owner.driver.ts';
import { releasedSections, releasedText } from './released-files.driver.ts';

export const recordFile = 'cluster-record.json';
const recordFormat = 1;

/** Throws `UsageError` for a damaged record, and `ForeignClusterError`. */
export function readRecord(root: string): ClusterRecord {
  return load(root).record;
}

/** The options of the cluster's last start; `undefined` where it has had none. */
export function lastOptions({ root }: { readonly root: string }): StoredOptions | undefined {
  return readRecord(root).resolved;
}

/**
 * Replaces the sections that `changes` has. The released files are written first, and only where their section changes. So an update that was
 * interrupted, or overwritten by a concurrent one, is found there as that of an earlier release is.
 */
export async function updateRecord(root: string, changes: ClusterRecord): Promise<void> {
  const { record: before, damaged } = load(root);
  const record = { ...before, ...changes };
  const disk = new FileDisk(root);
  for (const [section, { name }] of releasedSections) {
    const text = releasedText(section, record);
    if (text === releasedText(section, before) && !damaged.includes(name)) continue;
    await (text === undefined ? disk.remove(name) : disk.writeFile(name, Buffer.from(text)));
  }
  const text = `${JSON.stringify({ format: recordFormat, ...record })}\n`;
  if (text !== textOf(root, recordFile)) await disk.writeFile(recordFile, Buffer.from(text));
  handOver(root);
}

/** Changes the section `lifetime`, which is absent where `down` has nothing to undo. */
export function lifetimeWith(root: string, changes: Lifetime): ClusterRecord {
  const { ephemeral, merged } = { ...readRecord(root).lifetime, ...changes };
  const origin = { root, inode: statSync(root).ino };
  return { lifetime: ephemeral || merged ? { ephemeral, merged, origin } : undefined };
}

function load(root: string): { record: ClusterRecord; damaged: string[] } {
  const record: Record<string, unknown> = storedIn(root);
  const damaged: string[] = [];
  for (const [section, { name, migrate = (content: object) => content, cure }] of releasedSections) {
    const text = textOf(root, name);
    if (text === releasedText(section, record)) continue;
    try {
      record[section] = text === undefined ? undefined : migrate(objectIn(text) as never);
    } catch (cause) {
      if (cure && !record[section]) throw new UsageError(`${join(root, name)} is damaged; ${cure}`, { cause });
      damaged.push(name);
    }
  }
  const { origin } = (record as ClusterRecord).lifetime ?? {};
  if (origin && origin.root !== root && origin.inode !== statSync(root).ino) record.lifetime = undefined;
  return { record, damaged };
}

function storedIn(root: string): Record<string, unknown> {
  const text = textOf(root, recordFile);
  const { format, ...record } = text === undefined ? { format: recordFormat } : parsedOrEmpty(text);
  if (format === recordFormat) return record;
  const problem =
    format > recordFormat
      ? `has format ${format}; use the later release of Orrery that wrote it`
      : "is damaged; delete it, and Orrery rebuilds it from the directory's other files";
  throw new UsageError(`${join(root, recordFile)} ${problem}`);
}

function parsedOrEmpty(text: string) {
  try {
    return Object(JSON.parse(text));
  } catch {
    return {};
  }
}

function objectIn(text: string): object {
  const value = JSON.parse(text);
  if (typeof value !== 'object' || value === null) throw new TypeError('it contains no object');
  return value;
}

/** `undefined` also in a directory that this user may not enter: the admin socket reports that. The decoder drops an editor's byte order mark. */
function textOf(root: string, name: string): string | undefined {
  const path = join(root, name);
  try {
    return new TextDecoder().decode(readFileSync(path));
  } catch (error) {
    const isGone = (error as NodeJS.ErrnoException).code === 'ENOENT' || !existsSync(path);
    return isGone ? undefined : explainingDenial(root)(error as Error);
  }
}
