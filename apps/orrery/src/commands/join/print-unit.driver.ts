import { UsageError } from '@orrery/cluster/basics';
import type { Call } from '../../command-line/command.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import { ownCommand } from '../../host/own-package.ts';
import { systemdUnit } from './systemd-unit.ts';

export function printUnit({ values, terminal }: Call): void {
  const cluster = chosenCluster(values);
  const { root } = cluster;
  const options = lastOptions(cluster);
  if (!options) throw new UsageError(`${root} contains no cluster; run orrery up or orrery join first`);
  // Every user can read a unit, and the options may have credentials.
  const start = options.joined ? ['join', options.joined.server, '--same-config'] : ['up', `--port=${options.port}`];
  const command = [process.execPath, ownCommand, ...start, '--foreground', `--data=${root}`];
  const unit = systemdUnit(command, root, process.env.PATH ?? '', process.getuid?.() ?? 0);
  terminal.result({ unit }, unit);
}
