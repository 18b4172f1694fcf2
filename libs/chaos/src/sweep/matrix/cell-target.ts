import type { ChaosCluster, ServiceInstance } from '../../cluster/chaos-cluster.ts';
import { leaderAmong } from '../../cluster/instance-orders.ts';
import { ChaosError } from '../../description/chaos-error.ts';
import type { Fault } from '../../description/fault.ts';
import { replicasOf } from './matrix-plan.ts';

/** The instance that a cell strikes. */
export interface CellTarget {
  readonly service: string;
  /** As `orrery status` names it. */
  readonly instance: string;
  /** The nodes by which a problem may name its host. */
  readonly hosts: readonly string[];
  /** Another instance could take over its work. */
  readonly hasPeers: boolean;
}

/** Workers first, and the host of this command last: a fault there could also disturb the measurement. */
export function byPreference(instances: readonly ServiceInstance[]): ServiceInstance[] {
  const rank = ({ host }: ServiceInstance) => (host ? Number(host.isServer) : 2);
  return instances.toSorted((one, other) => rank(one) - rank(other));
}

/** The current leader among the candidates of one service, or else the preferred one. */
export async function chooseTarget(
  cluster: ChaosCluster,
  service: string,
  candidates: readonly ServiceInstance[],
): Promise<{ readonly struck: ServiceInstance; readonly target: CellTarget }> {
  const replicas = replicasOf(service, cluster.instances);
  const own = byPreference(candidates.filter((one) => one.service.name === service));
  const replicated = own.filter((one) => replicas.includes(one));
  const leader = await leaderAmong(cluster, replicated);
  const struck = leader ?? replicated[0] ?? own[0];
  if (struck === undefined) throw new ChaosError(`${service} has no instance`);
  const localNodes = cluster.instances.filter((one) => !one.host && one.service.perNode).map((one) => one.instance);
  const target = {
    service,
    instance: struck.unit,
    hosts: struck.host ? [struck.host.node] : [...new Set(localNodes)],
    hasPeers: replicas.includes(struck) && replicas.length > 1,
  };
  return { struck, target };
}

/** Only the API server can lose a response, so that fault is aimed at the operator's user. */
export function cellFault(kind: string, { unit, service }: ServiceInstance): Fault {
  return { kind, ...(kind === 'lost-response' ? { user: `operator:${service.name}` } : { instance: unit }) } as Fault;
}
