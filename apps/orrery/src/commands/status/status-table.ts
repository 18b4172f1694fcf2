import type { UnitStatus } from '@orrery/cluster/basics';
import { plain } from '@orrery/runtime';
import type { HostedUnit } from '../../channels/hosts/host-survey.ts';
import type { RemoteHost } from '../../channels/hosts/remote-launcher.driver.ts';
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
    unit.version || '-',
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

/** A row that is not healthy, for `orrery why`. */
export function unhealthySentence(unit: UnitStatus): string {
  const { service, instance, state, message } = unit;
  if (service === 'host') return plain(`The host ${instance} ${hostTrouble(unit)}`);
  const reason = message.replace(/\s+/g, ' ').trim();
  return plain(
    `Orrery's ${service} (${instance}) is ${state === 'running' ? 'unhealthy' : state}${reason ? `: ${reason}` : '.'}`,
  );
}

function healthText({ state, healthy, message }: UnitStatus): string {
  if (state !== 'running') return message || '-';
  return healthy ? 'healthy' : `unhealthy: ${message}`;
}
