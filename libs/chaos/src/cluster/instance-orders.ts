import { Lease } from '@orrery/api/objects';
import { statusv1 } from '@orrery/proto';
import { Request, Response } from '@orrery/proto/chaos';
import { ChaosError } from '../description/chaos-error.ts';
import type { ChaosCluster, ServiceInstance } from './chaos-cluster.ts';

export type Order = NonNullable<Request['order']>;

/** `undefined` where the instance is silent. Throws `ChaosError` where it refuses. */
export async function tryOrder(
  cluster: ChaosCluster,
  to: ServiceInstance,
  order: Order,
): Promise<Response | undefined> {
  const { data, refusal } = await cluster.ask(
    'chaos',
    to,
    Request.encode({ order, ownProcess: to.ownProcess }).finish(),
  );
  if (refusal !== undefined) throw new ChaosError(`${to.unit}: ${refusal}`);
  return data && Response.decode(data);
}

/** Throws `ChaosError`. */
export async function giveOrder(cluster: ChaosCluster, to: ServiceInstance, order: Order): Promise<Response> {
  const response = await tryOrder(cluster, to, order);
  if (response === undefined) throw new ChaosError(`${to.unit} does not answer`);
  return response;
}

/** Ends the faults whose id begins with `idPrefix`, and returns each instance's response. A silent instance ends them by itself. */
export async function endFaults(
  cluster: ChaosCluster,
  idPrefix: string,
  instances = cluster.instances,
): Promise<(Response | undefined)[]> {
  const order = { $case: 'end', value: { idPrefix } } as const;
  return Promise.all(instances.map((instance) => tryOrder(cluster, instance, order)));
}

export function strikesIn(responses: readonly (Response | undefined)[]): number {
  return responses.flatMap((response) => response?.faults ?? []).reduce((sum, { strikes }) => sum + strikes, 0);
}

/** Why an instance is not healthy; `undefined` where it is. */
export async function problemOfInstance(cluster: ChaosCluster, instance: ServiceInstance): Promise<string | undefined> {
  const status = await statusOf(cluster, instance);
  if (status === undefined) return 'does not answer';
  return status.healthy ? undefined : (status.checks.find((check) => !check.healthy)?.message ?? 'starting');
}

/** The first of the instances that says that it leads. */
export async function leaderAmong(
  cluster: ChaosCluster,
  instances: readonly ServiceInstance[],
): Promise<ServiceInstance | undefined> {
  const statuses = await Promise.all(instances.map((one) => statusOf(cluster, one)));
  return instances.find((_, index) => statuses[index]?.leader);
}

/** A user's service has an election only if it has reconcilers. */
export async function hasReconcilers(cluster: ChaosCluster, instance: ServiceInstance): Promise<boolean> {
  const status = await statusOf(cluster, instance);
  if (status === undefined) throw new ChaosError(`${instance.unit} does not answer`);
  return status.leader !== undefined;
}

async function statusOf(cluster: ChaosCluster, instance: ServiceInstance) {
  const { data } = await cluster.ask('status', instance, new Uint8Array());
  return data && statusv1.StatusResponse.decode(data);
}

/** The instance that holds the Lease of a service, under upstream's name for it; empty where none does. */
export async function leaderOf({ api }: ChaosCluster, service: string): Promise<string> {
  const lease = await api.get(Lease, { namespace: 'kube-system', name: `kube-${service}` });
  return lease?.spec.holderIdentity ?? '';
}
