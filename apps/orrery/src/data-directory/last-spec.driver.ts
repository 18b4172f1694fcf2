import type { ClusterSpec, FieldEntry } from '@orrery/cluster/basics';
import { withContents } from '@orrery/cluster/user-files';
import { specOf } from '../options/up-options.ts';
import type { Cluster } from './known-clusters.driver.ts';
import { launcherFolder } from './launcher-folder.driver.ts';
import type { StoredOptions } from './stored-options.ts';

/** The specification of a cluster's last start, with the contents of its files. See `withContents`. */
export async function lastSpec(
  { root }: Cluster,
  options: StoredOptions,
  isWanted?: (entry: FieldEntry) => boolean,
): Promise<{ spec: ClusterSpec; problems: string[] }> {
  return withContents(options.spec ?? specOf(options), await launcherFolder(root), isWanted);
}
