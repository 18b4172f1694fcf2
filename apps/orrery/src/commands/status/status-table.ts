import { type UnitStatus, withLeaderCheck } from '@orrery/cluster/basics';
import { plain } from '@orrery/runtime';
import type { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { type HostedUnit, type SurveyedHost, unitsOfHost, withLosses } from '../../channels/hosts/host-survey.ts';
import type { RemoteHost } from '../../channels/hosts/other-host.driver.ts';
import { table } from '../../terminal/table.ts';
import type { Paint } from '../../terminal/terminal.ts';

const headings = ['SERVICE', 'INSTANCE', 'STATE', 'PROCESS', 'HEALTH', 'VERSION', 'ROLE', 'LAG'] as const;

/** One line for each part of the cluster, in columns. */
export function statusTable(units: readonly UnitStatus[], paint: Paint): string {
  const rows = units.map((unit) => [
    unit.service,
    unit.instance,
    unit.state,
    unit.processId === 0 ? '-' : String(unit.processId),
    healthText(unit),
    unit.build || unit.version || '-',
    unit.leader ? 'leader' : '-',
    String(unit.lag ?? '-'),
  ]);
  return table(headings, rows, paint, (row) => (units[row]?.healthy ? undefined : 'red'));
}

/** The table of one host, below a line that names it. */
export function hostSection(
  { node, address, isServer }: RemoteHost,
  units: readonly HostedUnit[],
  paint: Paint,
): string {
  const own = units.filter(({ host }) => host === node);
  const services = own.filter(({ service }) => service !== 'host');
  const trouble = own.find(({ service }) => service === 'host');
  const title = `${isServer ? 'server' : 'worker'} ${node} (${address})`;
  const heading = trouble ? paint('red', plain(`${title} ${hostTrouble(trouble)}`)) : paint('bold', plain(title));
  return services.length > 0 ? `${heading}\n${statusTable(services, paint)}` : heading;
}

function hostTrouble({ state, message }: UnitStatus): string {
  return state === 'running' ? 'is starting' : `is unreachable: ${message}`;
}

function healthText({ state, healthy, message }: UnitStatus): string {
  if (state !== 'running') return message || '-';
  return healthy ? 'healthy' : `unhealthy: ${message}`;
}

/** The instances of `all` hosts, and those that `--all=false` covers: with a single server, only its own. */
export function clusterStatus(
  hosts: ClusterHosts,
  reported: readonly UnitStatus[],
  surveyed: readonly SurveyedHost[],
): Record<'all' | 'judged', readonly HostedUnit[]> {
  const { hasGrown } = hosts;
  const own = reported.map(withLosses);
  if (!hasGrown && surveyed.length === 0) return { all: own, judged: own };
  const { node } = hosts.own();
  const unitsOf = (isServer: boolean) =>
    surveyed
      .filter(({ host }) => host.isServer === isServer)
      .flatMap(unitsOfHost)
      .map(withLosses);
  const ofServers = [...own.map((unit) => ({ ...unit, host: node })), ...unitsOf(true)];
  const all = [...withLeaderCheck(ofServers), ...unitsOf(false)];
  return { all, judged: hasGrown ? all : own };
}
