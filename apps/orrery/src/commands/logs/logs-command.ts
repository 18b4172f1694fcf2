import { UsageError } from '@orrery/cluster/basics';
import { askAdmin, isRunning, NotRunningError } from '../../channels/admin/admin-socket.driver.ts';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { surveyHosts, unitsOfHost } from '../../channels/hosts/host-survey.ts';
import type { Following } from '../../command-line/follow-flags.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { HostLog } from '../../launcher/logs/host-log.ts';
import { LogFolder } from '../../launcher/logs/log-folder.driver.ts';
import { inOrder, isUnitOf, type LogLine, logText } from '../../launcher/logs/log-line.ts';
import { lastOf } from '../../terminal/last-of.ts';
import { quoted } from '../../terminal/quoted.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Prints the log of `service`, or of all. It reads files, so the cluster need not run; a server that does adds the other hosts' lines. */
export async function logs(
  cluster: Cluster,
  service: string | undefined,
  { follow, tail }: Following,
  terminal: Terminal,
): Promise<void> {
  const folder = new LogFolder(cluster.logs);
  if (folder.files().length === 0)
    throw new NotRunningError(`there are no logs in ${cluster.logs}; orrery list shows the clusters`);
  const hosts = new ClusterHosts(cluster.root);
  const { node } = hosts.own();
  const units = new Set<string>();
  async function* wanted(lines: AsyncIterable<LogLine>): AsyncGenerator<LogLine> {
    for await (const line of lines) {
      units.add(line.unit);
      if (service === undefined || isUnitOf(line.unit, service, node)) yield line;
    }
  }
  const show = (line: LogLine): void => terminal.result(line, logText(line, terminal.paint));

  const ends: LogLine[][] = [];
  for (const file of folder.files()) ends.push(await lastOf(wanted(folder.newLines(file)), tail));
  const over = new AbortController();
  // An instance of this host needs no other, which may be slow to fail.
  const isOwn = service !== undefined && units.has(service) && (/-\d+$/.test(service) || service.endsWith(`-${node}`));
  const others = hosts.others().length > 0 && !isOwn && (await isRunning(cluster.adminSocket)) ? hosts.others() : [];
  const remote = others.map(
    (host) => new HostLog(host, { service, follow, tail }, over.signal, (text) => terminal.warn(text)),
  );
  try {
    ends.push(...(await Promise.all(remote.map((log) => log.last()))));
    if (service !== undefined && ends.every((lines) => lines.length === 0)) await checkService(service, units, cluster);
    for (const line of inOrder(ends).slice(-tail)) show(line);
    if (!follow) return;
    for (const log of remote) void log.follow(show);
    for await (const line of wanted(folder.follow())) show(line);
  } finally {
    over.abort();
  }
}

/** Tells a misspelled service from one that has logged nothing yet. */
export async function checkService(
  service: string,
  logged: ReadonlySet<string>,
  { adminSocket, root }: Cluster,
): Promise<void> {
  const isAmong = (units: Iterable<string>): boolean => [...units].some((unit) => isUnitOf(unit, service));
  if (isAmong(logged)) return;
  const running = (await isRunning(adminSocket)) ? await askAdmin(adminSocket, ['status']) : [];
  if (running.some((unit) => unit.service === service || unit.instance === service)) return;
  if (running.length > 0)
    running.push(
      ...(await surveyHosts(new ClusterHosts(root).others()))
        .flatMap(unitsOfHost)
        .filter((unit) => unit.service !== 'host'),
    );
  const known = new Set([...logged, ...running.map(({ instance }) => instance)]);
  if (isAmong(known)) return;
  const pod = quoted(service.replace(/^.*\//, ''));
  throw new UsageError(
    `there is no "${service}" among Orrery's services, which are ${[...known].join(', ')}\nfor a pod's log, run orrery logs --pod ${pod}`,
  );
}
