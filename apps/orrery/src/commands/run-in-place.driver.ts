import { UsageError } from '@orrery/cluster/basics';
import { NotRunningError } from '../channels/admin/admin-socket.driver.ts';
import type { Call, DockerPlace } from '../command-line/command.ts';
import type { CommandLine } from '../command-line/command-line.ts';
import { chosenCluster } from '../data-directory/known-clusters.driver.ts';
import { readRecord } from '../data-directory/record-file.driver.ts';
import { exitAs } from '../terminal/foreground.driver.ts';
import { exitWithReader } from '../terminal/system-terminal.driver.ts';

/** Where a command runs if its cluster is in a container. */
export function dockerPlaceOf({
  command,
  operands,
  given = {},
}: Pick<CommandLine, 'command' | 'operands' | 'given'>): DockerPlace {
  const { cluster, flags = {}, inDocker = cluster === 'running' || cluster === 'stored' ? {} : 'host' } = command;
  // These flags name a recording or a deployment in place of the cluster.
  if (['file', 'bus-file'].some((flag) => flag in given && flag in flags)) return 'host';
  return typeof inDocker === 'function' ? inDocker(operands) : inDocker;
}

/** Runs a command here, in its cluster's container, or on a deployment. */
export async function runInPlace(line: CommandLine, call: Call): Promise<void> {
  const { command, given: flags = {} } = line;
  const { name } = command;
  if ('follow' in call.values && call.values.follow) exitWithReader();
  const directory = 'deployment' in flags && flags.deployment;
  if (typeof directory === 'string')
    return (await import('../drivers/deployment/run-on-deployment.driver.ts')).runOnDeployment(
      command,
      call,
      directory,
    );
  const place = dockerPlaceOf(line);
  const takesCluster = command.operands?.[0] === '[CLUSTER]';
  const cluster = place !== 'host' && chosenCluster(call.values, takesCluster ? call.operands[0] : undefined);
  const note = cluster && readRecord(cluster.root).docker;
  if (place === 'host' || !cluster || !note) return command.run(call);
  if (place === 'relay') {
    if (await (await import('../drivers/docker/docker-cluster.driver.ts')).reviveRelay(cluster, note, call.terminal))
      return command.run(call);
    throw new NotRunningError(`with --driver docker, orrery ${name} needs a running cluster; orrery up starts it`);
  }
  if ('rejected' in place)
    throw new UsageError(`orrery ${name} cannot be used with --driver docker: ${place.rejected}`);
  const forwarded = { ...place, name, flags, operands: call.operands.slice(takesCluster ? 1 : 0) };
  exitAs(
    await (await import('../drivers/docker/forward-command.driver.ts')).forwardCommand(
      cluster,
      forwarded,
      call.terminal,
    ),
  );
}
