import type { UnitStatus } from '@orrery/cluster/basics';
import { table } from '../terminal/table.ts';
import type { Paint } from '../terminal/terminal.ts';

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

/** A row that is not healthy, for `orrery why`. */
export function unhealthySentence({ service, instance, state, message }: UnitStatus): string {
  const reason = message.replace(/\s+/g, ' ').trim();
  return `Orrery's ${service} (${instance}) is ${state === 'running' ? 'unhealthy' : state}${reason ? `: ${reason}` : '.'}`;
}

function healthText({ state, healthy, message }: UnitStatus): string {
  if (state !== 'running') return message || '-';
  return healthy ? 'healthy' : `unhealthy: ${message}`;
}
