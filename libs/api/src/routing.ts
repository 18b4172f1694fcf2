/** Where a connection goes: shared by cluster DNS, kube-proxy, the pod network and the kubelet, and by simulated pods, which have none of them. */

export { ipv4, ipv6 } from './routing/address-names.ts';
export { type AddressRange, covers, merged, rangesIn, rangesOf, rangeText } from './routing/address-ranges.ts';
export { addressesIn, hostPort, isCidrIn } from './routing/addresses.ts';
export { allowsConnection, allowsDns } from './routing/allows-connection.ts';
export { ClusterZone, type KnownObjects, serviceIndexes, sliceIndexes } from './routing/cluster-zone.ts';
export { type DnsSettings, dnsConfig, parseResolvConf } from './routing/dns-config.ts';
export type { Endpoint } from './routing/endpoints.ts';
export { type Allowance, type BuiltInPort, type Isolation, planIsolation } from './routing/plan-isolation.ts';
export { type RoutedPort, routedPorts } from './routing/routed-ports.ts';
export type { ServicePort } from './routing/service-ports.ts';
