import type { ServicePlan } from '@orrery/cluster';
import { planTestCluster, silentClusterCertificates, type TestSettings } from '@orrery/testing';
import type { Topology } from '../cluster-model/topology.ts';

export const electedServices: readonly string[] = ['controller-manager', 'scheduler'];

/** Raft's default ticks would take most of a run's CPU time. */
const storage = { heartbeatMs: 500, electionTimeoutMs: 2_000 };

export async function servicePlans(
  { storageReplicas, apiServers, candidates }: Topology,
  nodes: readonly string[],
  apiserver: TestSettings['apiserver'],
  version: string | undefined,
): Promise<ServicePlan[]> {
  const plans = planTestCluster(
    {
      storageReplicas,
      apiServers,
      version,
      volumeProvisioner: true,
      runStrict: false,
      settings: { storage, apiserver },
    },
    { nodes, certificates: await silentClusterCertificates(), apiPorts: [] },
  );
  return plans.flatMap((plan) => (electedServices.includes(plan.service) ? replicas(plan, candidates) : [plan]));
}

function replicas(plan: ServicePlan, length: number): ServicePlan[] {
  const names = Array.from({ length }, (_, index) => `${plan.service}-${index + 1}`);
  return names.map((unit) => ({ ...plan, unit, instance: unit }));
}
