import { readFileSync } from 'node:fs';
import { ProcessRecords, type UnitStatus } from '@orrery/cluster/basics';
import { entriesOf } from '../entries-of.driver.ts';

/** The name under which the supervisor records process 1 of a rootless cluster. */
export const initRecord = 'init';

/** A rootless launcher reports the IDs of its own PID namespace. Users need those that `kill` takes on the host. */
export async function withHostProcessIds(root: string, units: UnitStatus[]): Promise<UnitStatus[]> {
  const records = ProcessRecords.of(root);
  await records.earlierUnits();
  const all = entriesOf('/proc').flatMap((name) => (/^\d+$/.test(name) ? idsOf(name) : []));
  const family = all.filter(({ ids }) => ids[0] === records.processOf(initRecord));
  for (const { ids } of family)
    family.push(...all.filter((child) => child.parent === ids[0] && child.ids.length === ids.length));
  const onHost = new Map(family.map(({ ids }) => [ids.at(-1), ids[0]]));
  return units.map((unit) => ({ ...unit, processId: onHost.get(unit.processId) ?? 0 }));
}

/** `ids` has one for each PID namespace, the outermost first. Nothing for a process that has exited. */
function idsOf(processId: string): { parent: number; ids: number[] }[] {
  try {
    const status = readFileSync(`/proc/${processId}/status`, 'utf8');
    const ids = /^NSpid:\s*(.*)/m.exec(status)?.[1]?.split(/\s+/) ?? [];
    return [{ parent: Number(/^PPid:\s*(\d+)/m.exec(status)?.[1]), ids: ids.map(Number) }];
  } catch {
    return [];
  }
}
