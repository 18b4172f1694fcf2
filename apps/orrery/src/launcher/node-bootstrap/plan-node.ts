import {
  builtInNamed,
  builtInServices,
  type ClusterLayout,
  type ClusterSpec,
  layoutIn,
  logChoice,
  logFields,
  planOnNode,
  type ServicePlan,
  seenFrom,
} from '@orrery/cluster';
import type { ContainerRuntimeSettings } from '@orrery/container-runtime';
import type { ClusterCertificates, PlannedCluster } from '@orrery/service';
import type { NodeFacts } from './join-objects.ts';
import type { NodeCredentials } from './node-credentials.ts';

/** The services of a joined machine: those of a single node, but they follow the API over HTTPS. */
export function planNode(
  facts: NodeFacts,
  { node, authority, serving, server }: Required<NodeCredentials>,
  addresses: readonly string[],
  layout: ClusterLayout,
  logCollector?: PlannedCluster['logCollector'],
): ServicePlan[] {
  const cluster: PlannedCluster = {
    ...facts,
    containers: 'runc',
    nodes: [node],
    storageReplicas: 0,
    apiPort: facts.apiPort ?? Number(new URL(server).port || 443),
    // The cluster's cloud does not know this machine.
    cloudProvider: 'none',
    network: seenFrom(facts.network, addresses),
    layout: layoutIn(facts.network, layout),
    // The services of a node read no other keys.
    certificates: { authority: { certificate: authority }, kubelets: { [node]: serving } } as ClusterCertificates,
    apiRights: {},
    logCollector,
    volumeProvisioner: facts.provisionsVolumes ?? false,
  };
  return builtInServices
    .filter(({ name, perNode }) => perNode && (name === 'log-collector' || !facts.without?.includes(name)))
    .flatMap((service) => planOnNode(service, cluster, node))
    .map((plan) => fromAfar(plan, facts, layout));
}

/** By the host's own log flags, or without any by its cluster's. A collector without a destination still serves searches. Throws `UsageError`. */
export function logShippingOf(own: ClusterSpec, { logs }: NodeFacts): ReturnType<typeof logChoice> | undefined {
  const chosen = logFields.some((field) => field in own) ? own : logs;
  return chosen && logChoice(chosen);
}

function fromAfar(plan: ServicePlan, { network }: NodeFacts, { kubeconfig }: ClusterLayout): ServicePlan {
  const { gatewayIp: address, dnsServiceIp: serviceIp } = network;
  switch (plan.service) {
    case 'container-runtime':
      return { ...plan, settings: withOwnCgroup(plan.settings) };
    case 'kubelet':
      return { ...plan, settings: { ...plan.settings, kubeconfig, cgroupRoot: cgroupOf(plan.instance) } };
    case 'pod-network':
      return {
        ...plan,
        settings: { ...plan.settings, kubeconfig, ...(serviceIp && { nameServer: { address, serviceIp } }) },
      };
    case 'volume-provisioner':
      return { ...plan, settings: { ...plan.settings, kubeconfig, installs: false } };
    default:
      return 'kubeconfig' in (builtInNamed(plan.service)?.settingNames ?? {})
        ? ({ ...plan, settings: { ...plan.settings, kubeconfig } } as ServicePlan)
        : plan;
  }
}

export function withOwnCgroup(settings: ContainerRuntimeSettings): ContainerRuntimeSettings {
  const { driver, nodeName } = settings;
  return driver.kind === 'runc' ? { ...settings, driver: { ...driver, cgroupParent: cgroupOf(nodeName) } } : settings;
}

/** Machines that are containers or namespaces may share one tree of cgroups. */
function cgroupOf(node: string): string {
  return `/orrery/${node}`;
}
