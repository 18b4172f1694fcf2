import type { dashboardv1 } from '@orrery/proto';
import type { ClusterBus } from '../endpoint/index.ts';
import type { InstanceMonitor } from './instance-monitor.ts';
import type { InstanceView } from './picture.ts';

/** What is wrong with the cluster's own services and hosts. */
export interface ServiceHealth {
  /** Causes first. */
  readonly problems: readonly dashboardv1.ServiceProblem[];
  /** A sentence on what was not checked. */
  readonly unchecked?: string | undefined;
}

/** From the launcher. Without one, or if it is silent, from the central instances themselves. */
export async function serviceHealth(cluster: ClusterBus, monitor: InstanceMonitor): Promise<ServiceHealth> {
  const problems = await cluster.launcher?.problems();
  if (problems) return { problems };
  const central = (cluster.units ?? []).filter(({ unit, instance }) => unit === instance);
  await monitor.poll(central);
  const views = central.map((unit) => monitor.viewOf(unit));
  if (views.length > 0 && views.every(({ health }) => health === 'silent')) {
    const sentence = 'No service responds: NATS is down, or the dashboard has lost its connection to it.';
    return { problems: [cause('BusUnreachable', sentence)], unchecked: 'Services and hosts were not checked.' };
  }
  const silentLauncher = 'The launcher does not respond to the dashboard; try orrery status.';
  return {
    problems: [
      ...(cluster.launcher ? [cause('LauncherUnresponsive', silentLauncher)] : []),
      ...views.flatMap(problemOf),
    ],
    unchecked:
      views.length > 0
        ? "NATS, hosts and the nodes' services were not checked."
        : "Orrery's services were not checked.",
  };
}

function problemOf({ unit, service, health, status }: InstanceView): dashboardv1.ServiceProblem[] {
  const name = `Orrery's ${service} (${unit})`;
  if (health === 'silent') return [cause('Unresponsive', `${name} does not respond.`)];
  if (health === 'starting') return [{ ...cause('Unhealthy', `${name} is starting.`), isCause: false }];
  if (health !== 'unhealthy') return [];
  const messages = (status?.checks ?? []).filter(({ healthy }) => !healthy).map(({ message }) => message);
  return [cause('Unhealthy', `${name} is unhealthy${messages.length > 0 ? `: ${messages.join('; ')}` : ''}.`)];
}

function cause(reason: string, sentence: string): dashboardv1.ServiceProblem {
  return { reason, sentence, isCause: true, isNote: false };
}
