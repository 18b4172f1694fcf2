import { flagsOfSpec, flagWords, UsageError } from '@orrery/cluster/basics';
import type { Call } from '../../command-line/command.ts';
import { chosenCluster, lastOptions } from '../../data-directory/known-clusters.driver.ts';
import { lastStart } from '../../data-directory/last-start.driver.ts';
import { ownCommand } from '../../host/own-package.ts';
import { nodeFlags } from '../../options/join-flags.ts';
import { systemdUnit } from './systemd-unit.ts';

export function printUnit({ values, terminal }: Call): void {
  const cluster = chosenCluster(values);
  const { root } = cluster;
  const options = lastOptions(cluster);
  if (!options) throw new UsageError(`${root} contains no cluster; run orrery up or orrery join first`);
  const { joined } = lastStart(root) ?? {};
  const own = Object.fromEntries(Object.entries(flagsOfSpec(options)).filter(([flag]) => flag in nodeFlags));
  const start = joined ? ['join', joined.server, ...flagWords(own)] : ['up', `--port=${options.port}`];
  const command = [process.execPath, ownCommand, ...start, '--foreground', `--data=${root}`];
  const unit = systemdUnit(command, root, process.env.PATH ?? '', process.getuid?.() ?? 0);
  terminal.result({ unit }, unit);
}
