import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { ReleaseChoice } from '@orrery/api/basics';
import { chosenVersion, isBefore } from '@orrery/api/basics';
import { UsageError } from '@orrery/cluster/basics';
import { entriesOf } from '../host/entries-of.driver.ts';
import type { ClusterRecord } from './cluster-record.ts';
import { readRecord } from './record-file.driver.ts';
import { removalCommand } from './removal-command.ts';

/** Layout of the data directory; a number that this code does not know is refused instead of guessed at. */
const directoryFormat = 1;

/** The folder holds data that this version cannot read. Nothing was changed in it. */
export class DataFolderVersionError extends Error {
  override readonly name = 'DataFolderVersionError';
  constructor(
    readonly folder: string,
    readonly found: string,
  ) {
    super(
      `the data directory ${folder} has format ${found}; this version of orrery reads format ${directoryFormat}. ` +
        `Start the version that wrote it, choose another directory with --data, or start over with ${removalCommand(folder)}`,
    );
  }
}

/** Throws `DataFolderVersionError`. */
export function checkFormat(root: string): void {
  const { format } = readRecord(root).directory ?? { format: directoryFormat };
  if (format !== directoryFormat) throw new DataFolderVersionError(root, String(format));
}

/** The change of the record that marks a directory as ours, with the Kubernetes version that was chosen for its cluster, if any. */
export function marking(kubernetesVersion: string | undefined): ClusterRecord {
  return { directory: { format: directoryFormat, kubernetesVersion } };
}

/** The version of the cluster in a data directory; `undefined` where none has run. */
export function storedRelease(root: string): ReleaseChoice | undefined {
  const { directory, resolved } = readRecord(root);
  const { kubernetesVersion } = directory ?? resolved ?? {};
  if (kubernetesVersion !== undefined) return { kubernetesVersion };
  // `orrery storage restore` writes neither options nor keys: its snapshot may be of any version.
  const hasRun = resolved !== undefined || existsSync(join(root, 'certificates.json'));
  return hasRun && entriesOf(join(root, 'services')).length > 0 ? {} : undefined;
}

/** The options with the version of the data directory. Only an upgrade may ask for another, and only for a later one. Throws `UsageError`. */
export function withStoredRelease<T extends ReleaseChoice>(asked: T, root: string, isUpgrade = false): T {
  const stored = storedRelease(root);
  if (stored === undefined) return asked;
  if (asked.kubernetesVersion === undefined) return { ...asked, ...stored };
  const [from, to] = [chosenVersion(stored), chosenVersion(asked)];
  const state = `the cluster in ${root} is Kubernetes ${from}`;
  if (isBefore(to, from)) throw new UsageError(`${state} and cannot be downgraded to ${to}; start a new cluster`);
  if (from === to || isUpgrade) return asked;
  throw new UsageError(`${state}; orrery upgrade --kubernetes-version ${to} upgrades it`);
}
