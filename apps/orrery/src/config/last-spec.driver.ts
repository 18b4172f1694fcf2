import type { ClusterSpec, FieldEntry } from '@orrery/cluster/basics';
import { withContents } from '@orrery/cluster/user-files';
import { specOf } from '../cluster-options/up-options.ts';
import type { Cluster } from '../clusters/known-clusters.driver.ts';
import type { StoredOptions } from '../clusters/stored-options.ts';
import { launcherFolder } from '../data-folder/launcher-folder.driver.ts';

/** The specification of a cluster's last start, with the contents of its files. See `withContents`. */
export async function lastSpec(
  { root }: Cluster,
  options: StoredOptions,
  isWanted?: (entry: FieldEntry) => boolean,
): Promise<{ spec: ClusterSpec; problems: string[] }> {
  return withContents(options.spec ?? specOf(options), await launcherFolder(root), isWanted);
}
