import { needsClusterIp, type Service } from '@orrery/api';
import { canonicalIp, standardIp } from '@orrery/api/objects';

/** The addresses that a Service holds. */
export interface HeldAddresses {
  readonly ips: readonly string[];
  readonly ports: readonly number[];
}

export function heldBy({ spec }: Service): HeldAddresses {
  const { clusterIP = '', clusterIPs = [], ports = [], healthCheckNodePort = 0 } = spec;
  const ips = needsClusterIp(spec) ? new Set([clusterIP, ...clusterIPs].filter(isAddress).map(claimedIp)) : [];
  const nodePorts = new Set([...ports.map(({ nodePort = 0 }) => nodePort), healthCheckNodePort]);
  nodePorts.delete(0);
  return { ips: [...ips], ports: [...nodePorts] };
}

/** The name of the IPAddress object, however the Service spells the address. */
export function claimedIp(ip: string): string {
  return canonicalIp(standardIp(ip));
}

function isAddress(ip: string): boolean {
  return ip !== '' && ip !== 'None';
}
