import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { AdminError, askAdmin, isRunning, NotRunningError } from '../../channels/admin/admin-socket.driver.ts';
import type { Call } from '../../command-line/command.ts';
import { wholeNumber } from '../../command-line/option-values.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import { asCaller } from '../../host/sudo.driver.ts';
import type { ScrapeAccess, ScrapeChoices } from '../../launcher/scrapes/scrape-endpoint.driver.ts';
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

  const access = await openEndpoint(adminSocket, { port, rotatesToken: values['rotate-token'] });
  const setup = { folder, cluster, scrapePort: access.port, prometheusPort, intervalSeconds };
  asCaller(() => {
    for (const [name, text] of Object.entries(monitoringFiles(setup))) replaceFile(join(folder, name), text, 0o644);
    replaceFile(join(folder, '.gitignore'), '/token\n/prometheus-data\n/grafana/data\n', 0o644);
    replaceFile(join(folder, 'token'), access.token, 0o600);
  });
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
  if (!isOurs && entriesOf(folder).length > 0)
    throw new UsageError(`${folder} is not empty, and orrery monitoring has not written it; choose another directory`);
}

function openEndpoint(adminSocket: string, choices: ScrapeChoices): Promise<ScrapeAccess> {
  const path = `/monitoring/${encodeURIComponent(JSON.stringify(choices))}`;
  return askAdmin<ScrapeAccess>(adminSocket, path, launcherTimeoutMs).catch((error: unknown) => {
    const isOlder = error instanceof AdminError && error.message.includes(path);
    throw isOlder ? new AdminError('the cluster runs an earlier release; run orrery upgrade first') : error;
  });
}

/** Atomically: a running Prometheus reads the token at each scrape, and Grafana polls the boards. */
function replaceFile(path: string, text: string, mode: number): void {
  const draft = `${path}.new`;
  mkdirSync(dirname(path), { recursive: true });
  rmSync(draft, { force: true });
  writeFileSync(draft, text, { mode, flag: 'wx' });
  renameSync(draft, path);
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
