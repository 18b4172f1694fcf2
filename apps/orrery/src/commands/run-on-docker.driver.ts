import { type FlagValues, UsageError } from '@orrery/cluster/basics';
import { NotRunningError } from '../channels/admin/admin-socket.driver.ts';
import type { Call } from '../command-line/command.ts';
import type { CommandLine } from '../command-line/command-line.ts';
import { type timeoutFlag, timeoutOf } from '../command-line/timeout-flag.ts';
import type { DockerNote } from '../data-directory/docker-note.driver.ts';
import type { Cluster } from '../data-directory/known-clusters.driver.ts';
import { reviveRelay } from '../drivers/docker/cluster-link.driver.ts';
import { placeOf } from '../drivers/docker/command-places.ts';
import { forwardCommand } from '../drivers/docker/forward-command.driver.ts';
import { exitAs } from '../terminal/foreground.driver.ts';
import type { forkFlags } from './control/control-flags.ts';

/** Runs a command whose cluster is in a container, in the place that `placeOf` gives it. */
export async function runOnDocker(line: CommandLine, typed: Call, cluster: Cluster, note: DockerNote): Promise<void> {
  const { command } = line;
  const { name } = command;
  // This host has warned of the others.
  const flags = Object.fromEntries(
    Object.entries<FlagValues[string]>(line.given ?? {}).filter(([flag]) => !line.ignored.includes(flag)),
  );
  const call = { ...typed, given: flags };
  const place = placeOf(line) ?? { kind: 'rejected', reason: 'it does not know the container' };
  if (place.kind === 'rejected')
    throw new UsageError(`orrery ${name} cannot be used with --driver docker: ${place.reason}`);
  if (name === 'down') return down(call as Parameters<typeof down>[0], cluster);
  if (name === 'fork')
    return (await import('./control/docker-fork.driver.ts')).forkOnDocker(call as Call<typeof forkFlags>);
  if (place.kind !== 'container') {
    const needsRelay = /^(monitoring|at)$/.test(name) ? !('file' in flags) : name === 'dashboard' && !call.operands[0];
    if (needsRelay && !(await reviveRelay(cluster, note, call.terminal)))
      throw new NotRunningError(`with --driver docker, orrery ${name} needs a running cluster; orrery up starts it`);
    return command.run(call);
  }
  const operands = command.operands?.[0] === '[CLUSTER]' ? call.operands.slice(1) : call.operands;
  exitAs(await forwardCommand(cluster, { ...place, name, flags, operands }, call.terminal));
}

async function down(
  { values, terminal }: Call<ReturnType<typeof timeoutFlag> & { remove: { about: string } }>,
  { root, name }: Cluster,
): Promise<void> {
  const choices = { remove: values.remove, keepsOtherFiles: name === undefined, timeoutMs: timeoutOf(values) };
  await (await import('../drivers/docker/docker-down.driver.ts')).downOnDocker(root, choices, terminal);
}
