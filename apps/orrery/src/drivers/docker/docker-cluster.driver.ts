import { UsageError } from '@orrery/cluster/basics';
import type { Call } from '../../command-line/command.ts';
import type { CommandLine } from '../../command-line/command-line.ts';
import { type DockerNote, readDockerNote } from '../../data-directory/docker-note.driver.ts';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';

/** The cluster of `--driver docker` that a command line chooses, if it chooses one. */
export function dockerClusterOf(
  { command }: CommandLine,
  { values, operands }: Call,
): { cluster: Cluster; note: DockerNote } | undefined {
  if (command.internal) return undefined;
  let cluster: Cluster;
  try {
    cluster = chosenCluster(values, command.operands?.[0] === '[CLUSTER]' ? operands[0] : undefined);
  } catch (error) {
    // The command reports that, if it needs a cluster.
    if (error instanceof UsageError) return undefined;
    throw error;
  }
  const note = readDockerNote(cluster.root);
  return note && { cluster, note };
}
