import { UsageError } from '@orrery/cluster/basics';
import type { Call } from '../../command-line/command.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import { ownCommand } from '../../host/own-package.ts';

/** A system unit for a command with `--foreground`. `path` is its `PATH`; `root` is the data directory. */
export function systemdUnit(command: readonly string[], root: string, path: string, userId: number): string {
  return `[Unit]
Description=Orrery
Wants=network-online.target
After=network-online.target time-sync.target
RequiresMountsFor=${quoted(root)}
StartLimitIntervalSec=0

[Service]
ExecStart=${command.map((word) => quoted(word).replaceAll('$', () => '$$')).join(' ')}
Environment=${quoted(`PATH=${path}`)}
User=${userId}
Restart=on-failure
RestartSec=5
# Containers outlive a crash of the launcher.
KillMode=process
Delegate=yes
TasksMax=infinity
LimitNOFILE=1048576

[Install]
WantedBy=multi-user.target`;
}

/** systemd reads JSON's escapes, and expands specifiers. */
function quoted(text: string): string {
  return JSON.stringify(text).replaceAll('%', '%%');
}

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
