import type { UnitStatus } from '@orrery/cluster/basics';
import { askAdmin } from '../admin/admin-socket.driver.ts';
import { isClockPaused, pausedClockNotice } from '../admin/paused-clock.ts';
import { responseTimeoutMs } from '../admin/wait-timeout.ts';
import { chosenCluster, lastOptions } from '../clusters/known-clusters.driver.ts';
import { command } from '../command-line/command.ts';
import { consumerStatus, consumerTable } from '../events/consumer-status.ts';
import { currentMappings } from '../local-binaries/mapping-requests.ts';
import { mappingTable, mappingWarnings } from '../local-binaries/mapping-texts.ts';
import { withHostProcessIds } from '../rootless/host-process-ids.driver.ts';
import { fullDisks } from './full-disks.ts';
import { statusTable } from './status-table.ts';

class UnhealthyError extends Error {
  override readonly name = 'UnhealthyError';
  constructor(units: readonly UnitStatus[]) {
    super(`not healthy: ${units.map(({ instance }) => instance).join(', ') || 'the cluster is still starting'}`);
  }
}

export const statusCommand = command({
  name: 'status',
  operands: ['[CLUSTER]'],
  summary: "show each service's process, health, version, role and lag",
  flags: { check: { about: 'exit with 1 unless everything is running and healthy' } },
  run: async ({ values, operands, terminal }) => {
    const cluster = chosenCluster(values, operands[0]);
    const { adminSocket, root } = cluster;
    const [reported, { consumers, problems }] = await Promise.all([
      askAdmin<UnitStatus[]>(adminSocket, '/status', responseTimeoutMs),
      consumerStatus(adminSocket),
    ]);
    const units = lastOptions(cluster)?.rootless ? await withHostProcessIds(root, reported) : reported;
    units.push(...fullDisks(root));
    const byService = Map.groupBy(consumers, ({ service }) => service);
    const detailed = units.map((unit) => ({ ...unit, consumers: byService.get(unit.service) }));
    terminal.print(values.json ? JSON.stringify(detailed, undefined, 2) : statusTable(units, terminal.paint));
    if (consumers.length > 0 && !values.json) terminal.print(`\n${consumerTable(consumers, terminal.paint)}`);
    for (const problem of problems) terminal.warn(problem);
    const run = (await currentMappings(adminSocket)) ?? { mappings: [] };
    if (run.mappings.length > 0 && !values.json) terminal.print(`\n${mappingTable(run, terminal.paint)}`);
    for (const warning of mappingWarnings(run)) terminal.warn(warning);
    if (await isClockPaused(adminSocket)) terminal.warn(pausedClockNotice);
    const unhealthy = units.filter(({ healthy }) => !healthy);
    const hasServices = units.some(({ service }) => !['nats', 'external-nats', 'load-balancer'].includes(service));
    if (values.check && (unhealthy.length > 0 || !hasServices)) throw new UnhealthyError(unhealthy);
  },
});
