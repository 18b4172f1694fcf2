import {
  type BuiltInPeer,
  containerPortsOf,
  labelSelectorMatcher,
  type NetworkPolicy,
  type Pod,
  peersInclude,
  portsInclude,
} from '@orrery/api/objects';

/** Whether the policies let `client` connect to a TCP port of the pod. */
export function admits(policies: readonly NetworkPolicy[], pod: Pod, port: number, client: BuiltInPeer): boolean {
  const { namespace = '', labels } = pod.metadata;
  const isolating = policies.filter(
    ({ metadata, spec }) =>
      metadata.namespace === namespace &&
      spec.policyTypes?.includes('Ingress') &&
      labelSelectorMatcher(spec.podSelector ?? {}).matches(labels),
  );
  if (isolating.length === 0) return true;
  const names = containerPortsOf(pod).flatMap(({ name, containerPort, protocol = 'TCP' }) =>
    name && containerPort === port && protocol === 'TCP' ? [name] : [],
  );
  return isolating
    .flatMap(({ spec }) => spec.ingress ?? [])
    .some(
      ({ from, ports }) =>
        peersInclude(from, namespace, client) && portsInclude(ports, { protocol: 'TCP', port, names }),
    );
}
