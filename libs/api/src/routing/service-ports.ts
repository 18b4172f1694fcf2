import type { Service, ServicePort as ServicePortSpec } from '../objects.ts';
import type { IpFamily } from '../strategy/service/ip-validation.ts';
import { addressesIn, isCidrIn } from './addresses.ts';

/** `namespace/name:port`, without the colon for an unnamed port: upstream's name for one port of one service. */
export type ServicePortName = string;

/** One port of a service that has a cluster IP, with what its rules depend on. */
export interface ServicePort {
  readonly name: ServicePortName;
  readonly protocol: 'tcp' | 'udp' | 'sctp';
  readonly port: number;
  readonly clusterIp: string;
  /** 0: none. */
  readonly nodePort: number;
  /** External and load balancer addresses. */
  readonly externalIps: readonly string[];
  /** Those of `externalIps` that only clients in `sourceRanges` (CIDRs) may reach. */
  readonly guardedIps: readonly string[];
  readonly sourceRanges: readonly string[];
  /** Where load balancers ask whether this node has endpoints. 0: nowhere. */
  readonly healthCheckNodePort: number;
  /** Seconds that a client stays with an endpoint; 0: no affinity. */
  readonly affinitySeconds: number;
  /** Traffic from inside, and from outside, reaches only endpoints on this node. */
  readonly internalLocal: boolean;
  readonly externalLocal: boolean;
}

/** The name of a service's port. */
export function servicePortName(namespace: string, service: string, port: string): ServicePortName {
  return port === '' ? `${namespace}/${service}` : `${namespace}/${service}:${port}`;
}

/** The ports of a service in one IP family; none without a cluster IP in it. */
export function servicePorts({ spec, status, metadata }: Service, family: IpFamily): ServicePort[] {
  const [clusterIp] = addressesIn(family, [spec.clusterIP ?? '', ...(spec.clusterIPs ?? [])]);
  if (spec.type === 'ExternalName' || clusterIp === undefined) return [];
  if (metadata.labels?.['service.kubernetes.io/service-proxy-name'] !== undefined) return [];
  const ingress = (status.loadBalancer?.ingress ?? [])
    .filter((entry) => entry.ipMode !== 'Proxy')
    .map((entry) => entry.ip ?? '');
  const externalIps = addressesIn(family, [...(spec.externalIPs ?? []), ...ingress]);
  const ranges = (spec.loadBalancerSourceRanges ?? []).map((range) => range.trim());
  return (spec.ports ?? []).map((port) => ({
    name: servicePortName(metadata.namespace ?? '', metadata.name, port.name ?? ''),
    protocol: protocolOf(port),
    port: port.port,
    clusterIp,
    nodePort: port.nodePort ?? 0,
    externalIps,
    guardedIps: ranges.length > 0 ? addressesIn(family, ingress) : [],
    sourceRanges: ranges.filter((range) => isCidrIn(family, range)),
    healthCheckNodePort: spec.healthCheckNodePort ?? 0,
    affinitySeconds:
      spec.sessionAffinity === 'ClientIP' ? (spec.sessionAffinityConfig?.clientIP?.timeoutSeconds ?? 10_800) : 0,
    internalLocal: spec.internalTrafficPolicy === 'Local',
    externalLocal: spec.externalTrafficPolicy === 'Local',
  }));
}

function protocolOf(port: ServicePortSpec): ServicePort['protocol'] {
  if (port.protocol === 'UDP') return 'udp';
  return port.protocol === 'SCTP' ? 'sctp' : 'tcp';
}
