import type { ClusterLayout } from '@orrery/cluster/basics';
import type { ServiceProblem } from '@orrery/diagnosis';
import { askAdmin } from '../admin/admin-socket.driver.ts';
import { ClusterHosts } from './cluster-hosts.driver.ts';
import { surveyHosts, unitsOfHost } from './host-survey.ts';

/** What `orrery why` says of the services and hosts, causes first. Takes a few seconds where an instance is silent. Never rejects. */
export async function examineCluster({
  root,
  adminSocket,
}: Pick<ClusterLayout, 'root' | 'adminSocket'>): Promise<ServiceProblem[]> {
  const [own, others] = await Promise.all([
    askAdmin(adminSocket, ['status']).catch(() => []),
    surveyHosts(new ClusterHosts(root).others()),
  ]);
  return [...own, ...others.flatMap(unitsOfHost)]
    .filter(({ healthy }) => !healthy)
    .map(({ instance, message }) => ({
      reason: 'Unhealthy',
      instances: [instance],
      isCause: true,
      ageMs: 0,
      sentence: `${instance}: ${message}`,
    }));
}
