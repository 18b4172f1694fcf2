import type { Pod } from '@orrery/api/objects';
import type { RuntimeSandbox } from './runtime-pod.ts';

/**
 * The addresses of a pod: those that the runtime gave it, or the node's for a pod on the host's network. A simulated node has only loopback, which the API allows
 * behind no Service; its runtime gives such pods addresses of their own.
 */
export function podAddresses(
  { spec }: Pod,
  sandbox: Pick<RuntimeSandbox, 'ips'> | undefined,
  nodeIp: string,
  nodeIpv6?: string,
): readonly string[] {
  const { ips = [] } = sandbox ?? {};
  return ips.length === 0 && spec.hostNetwork === true && !nodeIp.startsWith('127.')
    ? nodeAddresses({ nodeIp, nodeIpv6 })
    : ips;
}

/** The node's addresses, the primary one first. */
export function nodeAddresses({
  nodeIp,
  nodeIpv6,
}: {
  readonly nodeIp: string;
  readonly nodeIpv6?: string | undefined;
}): string[] {
  return nodeIpv6 ? [nodeIp, nodeIpv6] : [nodeIp];
}
