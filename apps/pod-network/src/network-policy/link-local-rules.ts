import { type PacketFilter, RuleKeeper } from '@orrery/packet-filter';
import { neighbourDiscovery } from '../addresses/neighbour-discovery.ts';

const chain = 'ORRERY-LINK-LOCAL';

/** Keeps the chain of `linkLocalRules` in an IPv6 filter. Packets to other pods and to the node both pass PREROUTING. */
export function linkLocalKeeper(filter: PacketFilter): RuleKeeper {
  const rule = ['-m', 'comment', '--comment', 'orrery link-local guard', '-j', chain];
  return new RuleKeeper(filter, (name) => name === chain, [{ table: 'mangle', chain: 'PREROUTING', rule }]);
}

/** Every pod has a link-local IPv6 address, also without dual stack. No policy and no IPv4 firewall names it, so it would lead past them. */
export function linkLocalRules(bridge: string): string {
  const rules = [
    `! -i ${bridge} -j RETURN`,
    ...neighbourDiscovery.map((match) => `${match} -j RETURN`),
    ...['-s', '-d'].map((side) => `${side} fe80::/10 -j DROP`),
  ];
  return ['*mangle', `:${chain} - [0:0]`, ...rules.map((rule) => `-A ${chain} ${rule}`), 'COMMIT', ''].join('\n');
}
