import type { UnitStatus } from '@orrery/cluster';
import { plain } from '@orrery/runtime';
import { AdminTimeoutError, askAdmin, isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { type ConsumerStatus, consumerStatus } from '../../channels/admin/consumer-status.ts';
import { isClockPaused, pausedClockNotice, responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { surveyHosts } from '../../channels/hosts/host-survey.ts';
import { deploymentFlag, onRunningCluster } from '../../command-line/command.ts';
import { fullDisks } from '../../data-directory/free-space.driver.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import { withHostProcessIds } from '../../host/rootless/host-process-ids.driver.ts';
import { CommandError } from '../../terminal/terminal.ts';
import { consumerTable } from '../events/consumer-table.ts';
import { currentMappings, mappingTable, mappingWarnings } from '../image/mapping-client.ts';
import { clusterStatus, hostSection, statusTable } from './status-table.ts';

export const statusCommand = onRunningCluster({
  name: 'status',
  operands: ['[CLUSTER]'],
  summary: "show each service's process, health, version, role and lag, on every host",
  flags: {
    ...deploymentFlag,
    check: { about: 'exit with 1 unless every host and service is healthy, and nothing blocks writes' },
    all: {
      isOnByDefault: true,
      about:
        "--check also covers workers, webhooks, clocks, failing work and event streams (default)\nwith --all=false, only the rows of the table, without a single server's workers",
    },
  },
  run: async ({ values, operands, terminal }) => {
    const cluster = chosenCluster(values, operands[0]);
    const { adminSocket, root } = cluster;
    const coversAll = values.all !== false;
    const hosts = new ClusterHosts(root);
    const checked = import('./service-check.ts').then(({ checkServices }) =>
      checkServices(cluster, coversAll && values.check),
    );
    const warnOfServices = async () => {
      for (const line of (await checked).warnings) terminal.warn(line);
    };
    const [reported, events, surveyed] = await Promise.all([
      askAdmin(adminSocket, ['status'], responseTimeoutMs).catch(async (error: unknown) => {
        if (error instanceof AdminTimeoutError) await warnOfServices();
        throw error;
      }),
      consumerStatus(adminSocket),
      isRunning(adminSocket).then((runs) => surveyHosts(runs ? hosts.others() : [])),
    ]);
    const { consumers, problems } = events;
    const options = lastOptions(cluster);
    const units = options?.rootless ? await withHostProcessIds(root, reported) : reported;
    units.push(...fullDisks(root));
    const { all, judged: usual } = clusterStatus(hosts, units, surveyed);
    const judged = coversAll ? all : usual;
    const byService = Map.groupBy(consumers, ({ service }) => service);
    const detailed = judged.map((unit) => ({ ...unit, consumers: byService.get(unit.service) }));
    const sections = [
      hosts.hasGrown ? hostSection(hosts.own(), all, terminal.paint) : statusTable(usual, terminal.paint),
      ...surveyed.map(({ host }) => hostSection(host, all, terminal.paint)),
    ];
    terminal.print(values.json ? JSON.stringify(detailed, undefined, 2) : sections.join('\n\n'));
    if (consumers.length > 0 && !values.json) terminal.print(`\n${consumerTable(consumers, terminal.paint)}`);
    await warnOfServices();
    // The JSON has those of the consumers.
    const shown = values.json ? consumers.flatMap((consumer) => consumer.problems.map((text) => plain(text))) : [];
    for (const problem of problems) if (!shown.includes(problem)) terminal.warn(problem);
    const run = options?.joined ? { mappings: [] } : await currentMappings(adminSocket);
    if (run.mappings.length > 0 && !values.json) terminal.print(`\n${mappingTable(run, terminal.paint)}`);
    for (const warning of mappingWarnings(run)) terminal.warn(warning);
    if (await isClockPaused(adminSocket)) terminal.warn(pausedClockNotice);
    if (!values.check) return;
    const own = ownFindings(units, usual, events);
    const names = coversAll ? [...unhealthyOf(all), ...(await checked).names] : unhealthyOf(usual);
    const streamsFail = own.streamsFail || (coversAll && mayHideProblems(events, own.hasServices));
    if (streamsFail) names.push('the event streams');
    if (names.length === 0 && own.hasServices) return;
    const advice = own.passes ? "; --all=false checks only the servers' own services" : '';
    throw new CommandError(
      `not healthy: ${[...new Set(names)].join(', ') || 'the cluster is still starting'}${advice}`,
    );
  },
});

/** What `--check --all=false` goes by. `units` are those of this host, and `rows` those that it covers. */
function ownFindings(units: readonly UnitStatus[], rows: readonly UnitStatus[], { unreadable }: ConsumerStatus) {
  const hasServices = units.some(({ service }) => !['nats', 'external-nats', 'load-balancer'].includes(service));
  // Without NATS servers of our own, the account may merely lack a permission.
  const streamsFail = unreadable.length > 0 && units.some(({ service }) => service === 'nats');
  return { hasServices, streamsFail, passes: hasServices && !streamsFail && unhealthyOf(rows).length === 0 };
}

/** A launcher that has no services yet cannot report on streams. */
function mayHideProblems({ unreadable, isBlind }: ConsumerStatus, hasServices: boolean): boolean {
  return unreadable.length > 0 || (isBlind === true && hasServices);
}

function unhealthyOf(units: readonly UnitStatus[]): string[] {
  return units.filter(({ healthy }) => !healthy).map(({ instance }) => instance);
}
