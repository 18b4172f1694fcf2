import { startCluster, type TestCluster, type TestClusterOptions } from '@orrery/testing';

/**
 * A cluster in which virtual time passes cheaply: with `skipIdle`, and without the leader Leases of scheduler and controller manager, whose
 * renewals are most of an idle cluster's work. For tests that are about neither.
 */
export function startQuietCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const { services, settings: own } = { ...options.from?.options, ...options };
  const settings = { ...own };
  for (const name of ['scheduler', 'controller-manager'] as const)
    if (services?.includes(name) ?? true) Object.assign(settings, { [name]: { leaderElect: false, ...own?.[name] } });
  return startCluster({ skipIdle: true, ...options, settings });
}
