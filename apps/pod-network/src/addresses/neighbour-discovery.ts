/** Matches of IPv6's counterpart of ARP, which passes the chain FORWARD on a bridge. */
export const neighbourDiscovery = [135, 136].map((type) => `-p ipv6-icmp --icmpv6-type ${type}`);
