import type { Node, Pod } from '../generated/kinds.ts';

/** A pod's address in a family, `IPv4` or `IPv6`. */
export function podAddress({ status: { podIP, podIPs } }: Pod, family: string): string | undefined {
  const fits = (ip: string | undefined) => ip && ip.includes(':') === (family === 'IPv6');
  return fits(podIP) ? podIP : podIPs?.find(({ ip }) => fits(ip))?.ip;
}

/** A node's ranges of pod addresses, one for each family. */
export function podCidrsOf({ spec }: Node): readonly string[] {
  return spec.podCIDRs ?? (spec.podCIDR ? [spec.podCIDR] : []);
}
