import type { Disk } from '@orrery/runtime';
import { removalCommand } from './removal-command.ts';

/** Layout of the data folder; a number that this code does not know is refused instead of guessed at. */
const FORMAT = 1;
const file = 'orrery.json';

/** The folder holds data that this version cannot read. Nothing was changed in it. */
export class DataFolderVersionError extends Error {
  override readonly name = 'DataFolderVersionError';
  constructor(
    readonly folder: string,
    readonly found: string,
  ) {
    super(
      `the data directory ${folder} has format ${found}; this version of orrery reads format ${FORMAT}. ` +
        `Start the version that wrote it, choose another directory with --data, or start over with ${removalCommand(folder)}`,
    );
  }
}

/** Marks a new data folder as ours, or checks the mark of an existing one. Throws `DataFolderVersionError`. */
export async function claimDataFolder(disk: Disk, folder: string): Promise<void> {
  const content = await disk.readFile(file);
  if (!content) return markVersion(disk, undefined);
  const text = Buffer.from(content).toString('utf8');
  const found = markIn(text)?.format;
  if (found !== FORMAT) throw new DataFolderVersionError(folder, String(found ?? `"${text.trim().slice(0, 40)}"`));
}

/** Records the Kubernetes version that was chosen for the cluster, if any. */
export function markVersion(disk: Disk, kubernetesVersion: string | undefined): Promise<void> {
  return disk.writeFile(file, Buffer.from(`${JSON.stringify({ format: FORMAT, kubernetesVersion })}\n`));
}

export async function markedVersion(disk: Disk): Promise<string | undefined> {
  const content = await disk.readFile(file);
  return content && markIn(Buffer.from(content).toString('utf8'))?.kubernetesVersion;
}

function markIn(text: string): { format?: unknown; kubernetesVersion?: string } | undefined {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
