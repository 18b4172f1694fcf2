import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { replaceFile } from '@orrery/runtime';
import type { Call } from '../../command-line/command.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import { ownCommand } from '../../host/own-package.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { environmentFile, networkSettings } from './unit-environment.ts';

const environmentName = 'unit.env';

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
${environmentLine(root)}User=${userId}
Restart=on-failure
RestartSec=5
# Containers outlive a crash of the launcher.
KillMode=process
# A restart, as after an update of a library, leaves the cluster running. A stop shuts it down.
RestartKillSignal=SIGUSR2
Delegate=yes
TasksMax=infinity
LimitNOFILE=1048576

[Install]
WantedBy=multi-user.target`;
}

/** The setting takes no quotes, and expands wildcards and specifiers. */
function environmentLine(root: string): string {
  if (hasControlCharacter(root)) return '';
  const pattern = join(root, environmentName).replace(/[*?[\\]/g, '\\$&');
  return `EnvironmentFile=-${pattern.replaceAll('%', '%%')}\n`;
}

function hasControlCharacter(text: string): boolean {
  return /\p{Cc}/u.test(text);
}

/** systemd reads JSON's escapes, and expands specifiers. */
function quoted(text: string): string {
  return JSON.stringify(text).replaceAll('%', '%%');
}

export async function printUnit({ values, terminal }: Call): Promise<void> {
  const cluster = chosenCluster(values);
  const { root } = cluster;
  const options = lastOptions(cluster);
  if (!options) throw new UsageError(`${root} contains no cluster; run orrery up or orrery join first`);
  // Every user can read a unit, and the options may have credentials.
  const start = options.joined ? ['join', options.joined.server, '--same-config'] : ['up', `--port=${options.port}`];
  const command = [process.execPath, ownCommand, ...start, '--foreground', '--reattach', `--data=${root}`];
  const unit = systemdUnit(command, root, process.env.PATH ?? '', process.getuid?.() ?? 0);
  await keepNetworkSettings(root, terminal);
  const refusal = selinuxRefusal(process.execPath, isSelinuxEnforcing());
  if (refusal) terminal.warn(refusal);
  terminal.result({ unit }, unit);
}

/** A proxy's URL may have a password. sudo drops these variables, so an environment without any leaves the file as it is. */
async function keepNetworkSettings(root: string, terminal: Terminal): Promise<void> {
  const variables = networkSettings(process.env, process.cwd());
  const [names, file] = [Object.keys(variables).sort().join(', '), join(root, environmentName)];
  if (names && hasControlCharacter(root))
    return terminal.warn(`the unit lacks ${names}: systemd cannot name a file in this data directory`);
  if (names) await replaceFile(file, environmentFile(variables));
  if (existsSync(file)) terminal.note(`the unit reads ${names || 'its proxy and CA settings'} from ${file}`);
}

/** systemd may not execute files with the labels of home and temporary directories. */
export function selinuxRefusal(binary: string, isEnforcing: boolean): string | undefined {
  if (!isEnforcing || !/^\/(home|root|tmp|var\/(home|roothome|tmp))\//.test(binary)) return undefined;
  return `SELinux will keep systemd from running ${binary} (status 203/EXEC); install Node and Orrery below /usr/local or /opt, and write the unit again`;
}

function isSelinuxEnforcing(): boolean {
  const mode = '/sys/fs/selinux/enforce';
  return existsSync(mode) && readFileSync(mode, 'utf8').startsWith('1');
}
