import {
  type BuiltInPeer,
  containerPortsOf,
  isOnPodNetwork,
  labelSelectorMatcher,
  type Namespace,
  type NetworkPolicy,
  type NetworkPolicyPeer,
  type NetworkPolicyPort,
  type Pod,
  peersInclude,
  portsInclude,
  servicePodNamespace,
  type TargetPort,
} from '../objects.ts';
import { type AddressRange, covers, everywhere, merged, rangesOf, without } from './address-ranges.ts';

export type Direction = 'Ingress' | 'Egress';

/** A port of cluster DNS or the ingress controller. They listen on free ports of a machine, so rules for packets differ from what policies say. */
export interface BuiltInPort {
  readonly service: BuiltInPeer['service'];
  readonly address: string;
  /** The port in packets. */
  readonly boundPort: number;
  /** The port in policies: 53, or that of the Ingress' or Gateway's listener. */
  readonly target: TargetPort;
  /** The addresses that the service's own connections to pods come from. */
  readonly sources: readonly string[];
}

export interface PolicyObjects {
  readonly policies: readonly NetworkPolicy[];
  readonly pods: readonly Pod[];
  readonly namespaces: readonly Namespace[];
  readonly builtIn?: readonly BuiltInPort[];
}

/** Connections that a policy allows. */
export interface Allowance {
  readonly peers: readonly AddressRange[];
  /** Left out: all protocols and ports. */
  readonly ports?: { readonly protocol: string; readonly first: number; readonly last: number };
  /** The port of a built-in service that it stands for. */
  readonly builtIn?: BuiltInPort;
}

/** Addresses on this node that have, in one direction, only the allowed connections. */
export interface Isolation {
  readonly direction: Direction;
  readonly addresses: readonly AddressRange[];
  readonly allowed: readonly Allowance[];
  /** Ports of built-in services that are closed to them, although these may be on their own node or in an allowed range of ports. */
  readonly refused: readonly BuiltInPort[];
}

/** What the policies ask of a node whose pods have addresses from `podCidrs`. */
export function planIsolation(objects: PolicyObjects, nodeName: string, podCidrs: readonly string[]): Isolation[] {
  const pods = objects.pods.filter(isOnPodNetwork);
  const local = pods.filter(({ spec }) => spec.nodeName === nodeName);
  return (['Egress', 'Ingress'] as const).flatMap((direction) => {
    const allowedOf = allowedByPod({ ...objects, pods }, local, direction);
    const builtIn = (direction === 'Egress' && objects.builtIn) || [];
    const isolation = (addresses: AddressRange[], allowed: Allowance[]): Isolation => {
      const open = new Set(allowed.map((allowance) => allowance.builtIn));
      return { direction, addresses, allowed, refused: builtIn.filter((port) => !open.has(port)) };
    };
    const isolations = [...allowedOf].map(([pod, allowed]) => isolation(addressesOf(pod), allowed));
    const known = isolations.filter(({ addresses }) => addresses.length > 0);
    if (known.length === isolations.length) return known;
    // An isolated pod is starting, and may run before its address is reported: until then, addresses without a pod are closed.
    return [...known, isolation(without(podCidrs.flatMap(rangesOf), local.flatMap(addressesOf)), [])];
  });
}

/** Those of the `local` pods that a policy selects, each with what all its policies allow together. */
function allowedByPod(objects: PolicyObjects, local: readonly Pod[], direction: Direction): Map<Pod, Allowance[]> {
  const allowed = new Map<Pod, Allowance[]>();
  for (const {
    metadata: { namespace = '' },
    spec,
  } of objects.policies) {
    if (!spec.policyTypes?.includes(direction)) continue;
    const selected = selectedPods({ podSelector: spec.podSelector ?? {} }, namespace, { ...objects, pods: local });
    if (selected.length === 0) continue;
    for (const pod of selected) if (!allowed.has(pod)) allowed.set(pod, []);
    const rules = direction === 'Ingress' ? spec.ingress?.map(({ from, ports }) => ({ to: from, ports })) : spec.egress;
    for (const { to, ports = [] } of rules ?? []) {
      const builtIn = includedBuiltIn(to, namespace, objects);
      const sources = direction === 'Ingress' ? builtIn.flatMap((port) => port.sources.flatMap(rangesOf)) : [];
      const peers = to?.length
        ? merged([...to.flatMap((peer) => peerRanges(peer, namespace, objects)), ...sources])
        : everywhere;
      const common = [
        ...byNumber(peers, ports),
        ...(direction === 'Egress' ? [...toNamedPorts(peers, ports, objects.pods), ...toBuiltIn(builtIn, ports)] : []),
      ];
      for (const pod of selected)
        allowed.get(pod)?.push(...common, ...(direction === 'Ingress' ? byName(peers, ports, pod) : []));
    }
  }
  return allowed;
}

/** The ports of those built-in services that a rule's peers include. */
function includedBuiltIn(
  peers: readonly NetworkPolicyPeer[] | undefined,
  namespace: string,
  { builtIn = [], namespaces }: PolicyObjects,
): BuiltInPort[] {
  const namespaceLabels = namespaces.find(({ metadata }) => metadata.name === servicePodNamespace)?.metadata.labels;
  return builtIn.filter(({ service, address }) =>
    peersInclude(peers, namespace, { service, address, namespaceLabels }),
  );
}

function toBuiltIn(included: readonly BuiltInPort[], ports: readonly NetworkPolicyPort[]): Allowance[] {
  return included
    .filter(({ target }) => portsInclude(ports, target))
    .map((builtIn) => ({
      peers: rangesOf(builtIn.address),
      ports: { protocol: builtIn.target.protocol, first: builtIn.boundPort, last: builtIn.boundPort },
      builtIn,
    }));
}

function peerRanges(peer: NetworkPolicyPeer, namespace: string, objects: PolicyObjects): AddressRange[] {
  if (peer.ipBlock) return without(rangesOf(peer.ipBlock.cidr), (peer.ipBlock.except ?? []).flatMap(rangesOf));
  return selectedPods(peer, namespace, objects).flatMap(addressesOf);
}

/** Without a selector of namespaces, the pods are those of the policy's own. */
function selectedPods(
  { podSelector = {}, namespaceSelector }: NetworkPolicyPeer,
  own: string,
  { pods, namespaces }: PolicyObjects,
): Pod[] {
  const [ofPods, ofNamespaces] = [
    labelSelectorMatcher(podSelector),
    namespaceSelector && labelSelectorMatcher(namespaceSelector),
  ];
  const names = new Set(
    ofNamespaces
      ? namespaces.filter(({ metadata }) => ofNamespaces.matches(metadata.labels)).map(({ metadata }) => metadata.name)
      : [own],
  );
  return pods.filter(({ metadata }) => names.has(metadata.namespace ?? '') && ofPods.matches(metadata.labels));
}

function byNumber(peers: readonly AddressRange[], ports: readonly NetworkPolicyPort[]): Allowance[] {
  if (ports.length === 0) return [{ peers }];
  return ports.flatMap(({ protocol = 'TCP', port, endPort }) =>
    typeof port === 'string' ? [] : [{ peers, ports: { protocol, first: port ?? 0, last: endPort ?? port ?? 65_535 } }],
  );
}

/** A port's name means what the pod that is connected to says. */
function byName(peers: readonly AddressRange[], ports: readonly NetworkPolicyPort[], pod: Pod): Allowance[] {
  return containerPortsOf(pod)
    .filter(
      ({ name, protocol = 'TCP' }) =>
        name && ports.some((one) => one.port === name && (one.protocol ?? 'TCP') === protocol),
    )
    .map(({ protocol = 'TCP', containerPort }) => ({
      peers,
      ports: { protocol, first: containerPort, last: containerPort },
    }));
}

function toNamedPorts(
  peers: readonly AddressRange[],
  ports: readonly NetworkPolicyPort[],
  pods: readonly Pod[],
): Allowance[] {
  if (!ports.some(({ port }) => typeof port === 'string')) return [];
  return pods.flatMap((pod) =>
    addressesOf(pod).flatMap((address) => (covers(peers, address) ? byName([address], ports, pod) : [])),
  );
}

function addressesOf({ status }: Pod): AddressRange[] {
  return (status.podIPs ?? [{ ip: status.podIP }]).flatMap(({ ip }) => rangesOf(ip ?? ''));
}
