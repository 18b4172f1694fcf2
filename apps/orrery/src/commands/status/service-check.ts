import { isNote, type ServiceProblem, serviceProblemLines } from '@orrery/diagnosis/basics';
import { plain } from '@orrery/runtime';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { examineHosts, judgeHosts } from '../../channels/hosts/examine-cluster.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { serverDifferences } from './server-differences.ts';

/** What `orrery status` warns of, and the names for which `--check` fails. `isThorough` checks all webhooks, also if no call has failed. Never rejects. */
export async function checkServices(
  cluster: Cluster,
  isThorough: boolean,
): Promise<Record<'warnings' | 'names', readonly string[]>> {
  const runs = await isRunning(cluster.adminSocket).catch(() => false);
  const hosts = runs ? await examineHosts(cluster) : [];
  const problems = runs ? await judgeHosts(cluster, hosts, isThorough) : [];
  const servers = hosts.flatMap(({ node, isServer, report }) => (node && isServer && report ? { node, report } : []));
  const differences = serverDifferences(servers);
  return {
    warnings: [...serviceProblemLines(problems).filter(Boolean), ...differences.map(({ sentence }) => plain(sentence))],
    names: [...problems.flatMap(namesIn), ...differences.map(({ node }) => node)],
  };
}

function namesIn(problem: ServiceProblem): readonly string[] {
  if (isNote(problem)) return [];
  if (problem.reason === 'WebhookBlocksWrites' || problem.reason === 'WebhooksUnchecked') return ['the webhooks'];
  return problem.instances.length > 0 ? problem.instances : [problem.host ?? 'the cluster'];
}
