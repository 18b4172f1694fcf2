import { chosenVersion, isBefore, type ReleaseChoice } from '@orrery/api/basics';
import { UsageError } from '@orrery/cluster/basics';
import type { Disk } from '@orrery/runtime';
import { markedVersion } from './data-folder.ts';

/** The version of the cluster in a data directory; `undefined` where none has run. */
export async function storedRelease(disk: Disk): Promise<ReleaseChoice | undefined> {
  const kubernetesVersion = await markedVersion(disk);
  if (kubernetesVersion !== undefined) return { kubernetesVersion };
  // `orrery storage restore` writes neither file: its snapshot may be of any version.
  const origin = (await disk.readFile('cluster.json')) ?? (await disk.readFile('certificates.json'));
  return origin !== undefined && (await disk.list('services')).length > 0 ? {} : undefined;
}

/** The options with the version of the data directory. Only an upgrade may ask for another, and only for a later one. Throws `UsageError`. */
export async function withStoredRelease<T extends ReleaseChoice>(
  asked: T,
  { disk, root }: { readonly disk: Disk; readonly root: string },
  isUpgrade = false,
): Promise<T> {
  const stored = await storedRelease(disk);
  if (stored === undefined) return asked;
  if (asked.kubernetesVersion === undefined) return { ...asked, ...stored };
  const [from, to] = [chosenVersion(stored), chosenVersion(asked)];
  const state = `the cluster in ${root} is Kubernetes ${from}`;
  if (isBefore(to, from)) throw new UsageError(`${state} and cannot be downgraded to ${to}; start a new cluster`);
  if (from === to || isUpgrade) return asked;
  throw new UsageError(`${state}; orrery upgrade --kubernetes-version ${to} upgrades it`);
}
