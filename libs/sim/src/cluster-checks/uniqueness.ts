import { Node, Service } from '@orrery/api/objects';
import { changeOf, nameOf } from '../cluster-model/stored-objects.ts';
import { duplicate, type Invariant, type Observed } from './invariant.ts';

/** The API cannot show two pods of one name, so this looks at the nodes. Force deletion gives up the guarantee. */
export function oneContainerPerOrdinal({ disturbances }: Observed): Invariant {
  return (_, sandboxes) =>
    duplicate(
      sandboxes
        .filter(
          ({ labels, uid }) => 'statefulset.kubernetes.io/pod-name' in labels && !disturbances.forceDeleted.has(uid),
        )
        .flatMap(({ pod, node, uid, running }) =>
          running.map((name) => [`container ${name} of ${pod}`, `${node} (pod ${uid})`] as const),
        ),
    );
}

/** Pod IPs on the nodes, cluster IPs, node ports and pod CIDRs. */
export function uniqueAddresses({ objects }: Observed): Invariant {
  return (change, sandboxes) => {
    const services = changeOf(Service, change) ? objects.list(Service) : [];
    const nodes = changeOf(Node, change) ? objects.list(Node) : [];
    return duplicate([
      ...sandboxes.filter(({ ip }) => ip !== '').map(({ ip, pod }) => [ip, `Pod ${pod}`] as const),
      ...services.flatMap((service) => addressesOf(service).map((address) => [address, nameOf(service)] as const)),
      ...nodes.flatMap((node) => (node.spec.podCIDRs ?? []).map((cidr) => [cidr, nameOf(node)] as const)),
    ]);
  };
}

function addressesOf({ spec: { clusterIPs = [], ports = [] } }: Service): string[] {
  const nodePorts = ports.flatMap(({ nodePort }) => (nodePort ? [`node port ${nodePort}`] : []));
  return [...clusterIPs.filter((ip) => ip !== 'None'), ...new Set(nodePorts)];
}
