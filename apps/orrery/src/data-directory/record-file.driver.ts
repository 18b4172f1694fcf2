import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { FileDisk, orElse } from '@orrery/runtime';
import type { ResolvedOptions } from '../options/up-options.ts';
import type { ClusterRecord, Lifetime } from './cluster-record.ts';
import { explainingDenial, handOver } from './folder-owner.driver.ts';
import { releasedSections } from './released-files.driver.ts';

export const recordFile = 'cluster-record.json';
const recordFormat = 2;
/** Its sections are in separate files, which a directory of a release before 0.5.0 has without any record. */
const separateFormat = 1;

class ConcurrentUpdateError extends Error {}

/** Throws `UsageError` for a damaged record, and `ForeignClusterError`. */
export function readRecord(root: string): ClusterRecord {
  return recordIn(root, storedIn(root, textOf(root, recordFile)));
}

/** The content of a file with this record. */
export function recordText(record: ClusterRecord, format = recordFormat): string {
  return `${JSON.stringify({ format, ...record })}\n`;
}

/** The options of the cluster's last start; `undefined` where it has had none. */
export function lastOptions({ root }: { readonly root: string }): ResolvedOptions | undefined {
  return readRecord(root).resolved;
}

/** The same for a command that needs a cluster. Throws `UsageError`. */
export function requiredOptions({ root }: { readonly root: string }): ResolvedOptions {
  const options = lastOptions({ root });
  if (!options) throw new UsageError(`there is no cluster in ${root}; orrery list shows the clusters`);
  return options;
}

export function hasOtherServers(root: string): boolean {
  return (readRecord(root).server?.list.servers.length ?? 1) > 1;
}

let lastUpdate: Promise<unknown> = Promise.resolve();

/** Replaces the sections that `changes` has, and migrates a directory of an earlier format. It starts over if another process has updated the record. */
export function updateRecord(root: string, changes: ClusterRecord): Promise<void> {
  const update = lastUpdate.then(() => tryUpdate(root, changes));
  lastUpdate = update.catch(() => undefined);
  return update.catch((error: unknown) =>
    error instanceof ConcurrentUpdateError ? updateRecord(root, changes) : Promise.reject(error),
  );
}

async function tryUpdate(root: string, changes: ClusterRecord): Promise<void> {
  const before = textOf(root, recordFile);
  const stored = storedIn(root, before);
  // The launcher of release 0.5.0 runs on if its successor rejects the `next` start, and reads only its own format.
  const format = Object.keys(changes).join() === 'next' ? stored.format : recordFormat;
  const text = recordText({ ...recordIn(root, stored), ...changes }, format);
  const disk = new FileDisk(root);
  if (text !== before)
    await disk.writeFile(recordFile, Buffer.from(text), () => {
      if (textOf(root, recordFile) !== before) throw new ConcurrentUpdateError();
    });
  if (format !== stored.format)
    for (const [, { name }] of releasedSections) if (existsSync(join(root, name))) await disk.remove(name);
  handOver(root);
}

/** Changes the section `lifetime`, which is absent where `down` has nothing to undo. */
export function lifetimeWith(root: string, changes: Lifetime): ClusterRecord {
  const { ephemeral, merged } = { ...readRecord(root).lifetime, ...changes };
  const origin = { root, inode: statSync(root).ino };
  return { lifetime: ephemeral || merged ? { ephemeral, merged, origin } : undefined };
}

interface Stored {
  readonly format: number;
  readonly sections: ClusterRecord;
}

function storedIn(root: string, text: string | undefined): Stored {
  const { format, ...sections } =
    text === undefined ? { format: separateFormat } : orElse(() => Object(JSON.parse(text)), {});
  if (format === recordFormat || format === separateFormat) return { format, sections };
  const problem =
    format > recordFormat
      ? `has format ${format}; use the later release of Orrery that wrote it`
      : 'is damaged; delete it, and give orrery up all the options of the cluster again';
  throw new UsageError(`${join(root, recordFile)} ${problem}`);
}

function recordIn(root: string, { format, sections }: Stored): ClusterRecord {
  const record = format === separateFormat ? withSeparateFiles(root, sections) : sections;
  const { origin } = record.lifetime ?? {};
  const isCopy = origin && origin.root !== root && origin.inode !== statSync(root).ino;
  return isCopy ? { ...record, lifetime: undefined } : record;
}

/** Release 0.5.0 wrote these files before the record, so each is at least as new as its section, which only stands in for a damaged one. */
function withSeparateFiles(root: string, sections: ClusterRecord): ClusterRecord {
  const record: Record<string, unknown> = { ...sections };
  for (const [section, { name, migrate = (content: object) => content, cure }] of releasedSections) {
    const text = textOf(root, name);
    try {
      record[section] = text === undefined ? undefined : migrate(objectIn(text) as never);
    } catch (cause) {
      if (cure && !record[section]) throw new UsageError(`${join(root, name)} is damaged; ${cure}`, { cause });
    }
  }
  return record;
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
