import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { replaceFile } from '@orrery/runtime';
import { askAdmin, isRunning, NotRunningError } from '../../channels/admin/admin-socket.driver.ts';
import type { Call } from '../../command-line/command.ts';
import { wholeNumber } from '../../command-line/option-values.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import { ignoreInGit, isOwnGitIgnore } from '../../host/git-ignore.driver.ts';
import { asCaller, sudoCaller } from '../../host/sudo.driver.ts';
import { quoted, quotedForPowerShell } from '../../terminal/quoted.ts';
import type { monitoringFlags } from './monitoring-commands.ts';
import { type MonitoringSetup, monitoringFiles, notice } from './monitoring-files.ts';

const launcherTimeoutMs = 60_000;

export async function writeMonitoring({ values, operands, terminal }: Call<typeof monitoringFlags>): Promise<void> {
  const intervalSeconds = wholeNumber('interval', values.interval, 1, 60);
  const prometheusPort = wholeNumber('prometheus-port', values['prometheus-port'], 1, 65_535);
  const port = values.port === undefined ? undefined : wholeNumber('port', values.port, 1, 65_535);
  if (port === prometheusPort) throw new UsageError('--port and --prometheus-port must differ');
  const { adminSocket, root, name: cluster = 'orrery' } = chosenCluster(values);
  const folder = resolve(operands[0] ?? '');
  if (!(await isRunning(adminSocket))) throw new NotRunningError(`no cluster runs from ${root}; orrery up starts one`);
  // Before the launcher revokes a token.
  asCaller(() => claimFolder(folder));

  const access = await askAdmin(
    adminSocket,
    ['monitoring', { port, rotatesToken: values['rotate-token'] }],
    launcherTimeoutMs,
  );
  const setup = { folder, cluster, scrapePort: access.port, prometheusPort, intervalSeconds };
  const files = {
    ...monitoringFiles(setup),
    token: access.token,
  };
  asCaller(() => ignoreInGit(folder, ['/token', '/prometheus-data', '/grafana/data']));
  // A running Prometheus reads the token at each scrape, and Grafana polls the boards.
  for (const [name, text] of Object.entries(files)) {
    asCaller(() => mkdirSync(dirname(join(folder, name)), { recursive: true }));
    await replaceFile(join(folder, name), text, { mode: name === 'token' ? 0o600 : 0o644, owner: sudoCaller() });
  }
  const { prometheus, grafana } = startCommands(setup);
  terminal.result(
    { folder, targets: `http://127.0.0.1:${access.port}/targets`, prometheus, grafana },
    `Wrote the configuration, alert rules and boards to ${folder}.`,
    '',
    `Start Prometheus, for http://127.0.0.1:${prometheusPort}:`,
    `  ${prometheus}`,
    'Start Grafana, for http://127.0.0.1:3000 (--homepath is where it is installed):',
    `  ${grafana}`,
  );
}

/** Makes the directory. One with other files is rejected: they might be a user's own configuration. */
function claimFolder(folder: string): void {
  mkdirSync(folder, { recursive: true });
  const file = join(folder, 'rules.yml');
  const isOurs = existsSync(file) && readFileSync(file, 'utf8').startsWith(notice);
  if (!isOurs && entriesOf(folder).some((name) => !isOwnGitIgnore(folder, name)))
    throw new UsageError(`${folder} is not empty, and orrery monitoring has not written it; choose another directory`);
}

function startCommands({ folder, prometheusPort }: MonitoringSetup): { prometheus: string; grafana: string } {
  const quote = process.platform === 'win32' ? quotedForPowerShell : quoted;
  const line = (...words: string[]) => words.map((word) => quote(word)).join(' ');
  return {
    prometheus: line(
      'prometheus',
      `--config.file=${join(folder, 'prometheus.yml')}`,
      `--storage.tsdb.path=${join(folder, 'prometheus-data')}`,
      `--web.listen-address=127.0.0.1:${prometheusPort}`,
    ),
    grafana: line(
      ...['grafana', 'server', '--homepath=/usr/share/grafana', 'cfg:server.http_addr=127.0.0.1'],
      `cfg:paths.provisioning=${join(folder, 'grafana', 'provisioning')}`,
      `cfg:paths.data=${join(folder, 'grafana', 'data')}`,
      `cfg:paths.logs=${join(folder, 'grafana', 'data', 'log')}`,
    ),
  };
}
