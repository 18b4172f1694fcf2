import { healthSubject } from '@orrery/dashboard';
import { type Part, Startup } from '@orrery/service';
import type { RunningCluster } from './running-cluster.driver.ts';

/** Serves the problems and hosts that this server's dashboard shows. It does nothing until a page is open. */
export function dashboardHealth(cluster: RunningCluster): Part {
  const startup = new Startup();
  const start = async (): Promise<void> => {
    const { bus, subjects, allPlans } = cluster.launcher;
    for (const { instance } of allPlans.filter(({ service }) => service === 'dashboard'))
      await startup.open(
        () =>
          bus.serve(healthSubject(subjects, instance), async ({ data }) =>
            (await import('./health-response.ts')).healthResponse(cluster, data),
          ),
        (subscription) => subscription.stop(),
      );
  };
  const warn = (error: unknown) =>
    cluster.host.logger.warn("the dashboard cannot show the services' problems", { error });
  return { start: () => start().catch(warn), stop: () => startup.stop() };
}
