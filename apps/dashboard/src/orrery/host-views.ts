import type { dashboardv1 } from '@orrery/proto';
import type { Health, HostedInstance, HostView } from './picture.ts';

/** `reported` is `undefined` if the launcher is silent. What is out of reach keeps the instances that it had `before`, or that are `planned`. */
export function hostViews(
  reported: readonly dashboardv1.HostStatus[] | undefined,
  before: readonly HostView[],
  planned: readonly dashboardv1.HostedUnit[],
): HostView[] {
  if (!reported) {
    const problem = 'The launcher does not respond to the dashboard, or NATS is down.';
    return before.map((host) => ({
      ...host,
      state: 'unknown',
      problem,
      instances: withHealth(host.instances, 'unknown'),
    }));
  }
  return reported.map(({ node, address, isServer, problem, isStarting, instances }) => {
    const host = { node, address, isServer };
    if (!problem)
      return { ...host, state: isStarting ? 'starting' : 'reachable', instances: instances.map(instanceOf) };
    const known = before.find((one) => one.node === node)?.instances ?? planned.filter((one) => one.node === node);
    return { ...host, state: 'unreachable', problem, instances: withHealth(known, 'silent') };
  });
}

/** The NATS servers of servers, or the user's own NATS. A worker's only connects it with those. */
export function brokersOf(hosts: readonly HostView[]): HostedInstance[] {
  return hosts
    .flatMap(({ isServer, instances }) => (isServer ? instances : []))
    .filter(({ service }) => service === 'nats' || service === 'external-nats');
}

function instanceOf({
  unit,
  service,
  isRunning,
  isHealthy,
  message,
  isLeader,
}: dashboardv1.InstanceStatus): HostedInstance {
  const health = isHealthy ? 'healthy' : isRunning ? 'unhealthy' : 'stopped';
  return { unit, service, health, leader: isLeader, faults: [], message };
}

function withHealth(units: readonly { unit: string; service: string }[], health: Health): HostedInstance[] {
  return units.map(({ unit, service }) => ({ unit, service, health, faults: [], message: '' }));
}
