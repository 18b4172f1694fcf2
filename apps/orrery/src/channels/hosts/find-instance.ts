import type { ClusterLayout } from '@orrery/cluster/basics';
import { askAdmin, NotRunningError } from '../admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../admin/wait-timeout.ts';
import { ClusterHosts } from './cluster-hosts.driver.ts';
import { surveyHosts } from './host-survey.ts';
import type { OtherHost } from './other-host.driver.ts';

/** The other host that runs an instance, and its name there. `undefined`: this host does, or none. Throws `NotRunningError` where its host is unreachable. */
export async function findElsewhere(
  { root, adminSocket }: ClusterLayout,
  name: string,
): Promise<{ host: OtherHost; instance: string } | undefined> {
  const candidates = new ClusterHosts(root).candidatesFor(name);
  if (candidates.length === 0) return undefined;
  const own = await askAdmin(adminSocket, ['status'], responseTimeoutMs);
  if (own.some(({ instance }) => instance === name)) return undefined;
  const surveyed = await surveyHosts(candidates);
  for (const { host, report } of surveyed) {
    const found = report?.units.find(({ instance }) => host.nameOf(instance) === name);
    if (found) return { host, instance: found.instance };
  }
  const missed = surveyed.find(({ problem }) => problem);
  if (missed) throw new NotRunningError(`${name} would be on ${missed.host.node}: ${missed.problem}`);
  // It rejects the name, with those that it has.
  return candidates[0] && { host: candidates[0], instance: name };
}
