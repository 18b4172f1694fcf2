import { offsetInCidr, parseCidr } from '../addresses/cidr.ts';
import type { NetworkPolicyPeer, NetworkPolicyPort, Pod } from '../generated/kinds.ts';
import { labelSelectorMatcher } from '../selectors/label-selector.ts';
import { sidecarsOf } from '../status/pod-predicates.ts';
import { servicePodLabels, servicePodNamespace } from '../strategy/pod/service-pod.ts';

/** A service of Orrery that pods talk to, or that talks to pods. To NetworkPolicies it is a pod in `kube-system` with its mirror pod's labels. */
export interface BuiltInPeer {
  readonly service: 'dns' | 'ingress-controller';
  readonly address: string;
  /** Those of `kube-system`. */
  readonly namespaceLabels: Readonly<Record<string, string>> | undefined;
}

/** A port that is connected to. */
export interface TargetPort {
  readonly protocol: string;
  readonly port: number;
  readonly names: readonly string[];
}

/** Whether the `from` or `to` of a rule in `policyNamespace` includes the service. */
export function peersInclude(
  peers: readonly NetworkPolicyPeer[] | undefined,
  policyNamespace: string,
  { service, address, namespaceLabels }: BuiltInPeer,
): boolean {
  if (!peers?.length) return true;
  // The API has taken numbers with leading zeros in the past.
  const contains = (cidr: string) => offsetInCidr(parseCidr(cidr.replace(/\b0+(?=\d)/g, '')), address) !== undefined;
  return peers.some(({ ipBlock, namespaceSelector, podSelector = {} }) => {
    if (ipBlock) return contains(ipBlock.cidr) && !ipBlock.except?.some(contains);
    const isInNamespace = namespaceSelector
      ? labelSelectorMatcher(namespaceSelector).matches(namespaceLabels)
      : policyNamespace === servicePodNamespace;
    return isInNamespace && labelSelectorMatcher(podSelector).matches(servicePodLabels(service, 'control-plane'));
  });
}

/** Whether the `ports` of a rule include the target. */
export function portsInclude(ports: readonly NetworkPolicyPort[] | undefined, target: TargetPort): boolean {
  if (!ports?.length) return true;
  return ports.some(({ protocol = 'TCP', port, endPort }) => {
    if (protocol !== target.protocol) return false;
    if (typeof port === 'string') return target.names.includes(port);
    return port === undefined || (port <= target.port && target.port <= (endPort ?? port));
  });
}

/** Whether NetworkPolicies apply to the pod. One that has ended still shows its address, which another may have by now. */
export function isOnPodNetwork({ spec, status }: Pod): boolean {
  return !spec.hostNetwork && status.phase !== 'Succeeded' && status.phase !== 'Failed';
}

/** The ports whose names a rule may use: those of containers and sidecars. */
export function containerPortsOf({ spec }: Pod) {
  return [...spec.containers, ...sidecarsOf(spec)].flatMap((container) => container.ports ?? []);
}
