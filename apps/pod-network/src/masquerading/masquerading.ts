import { familyOf, type Jump, type PacketFilter, RuleKeeper } from '@orrery/packet-filter';
import { neighbourDiscovery } from '../addresses/neighbour-discovery.ts';

const forwardChain = 'ORRERY-FORWARD';
const inputChain = 'ORRERY-INPUT';
const postroutingChain = 'ORRERY-POSTROUTING';

const jumps: readonly Jump[] = [
  { table: 'filter', chain: 'INPUT', rule: ['-m', 'comment', '--comment', 'orrery loopback guard', '-j', inputChain] },
  { table: 'filter', chain: 'FORWARD', rule: ['-m', 'comment', '--comment', 'orrery pod traffic', '-j', forwardChain] },
  {
    table: 'nat',
    chain: 'POSTROUTING',
    rule: ['-m', 'comment', '--comment', 'orrery pod traffic', '-j', postroutingChain],
  },
];

const loopbackGuard = `-A ${inputChain} ! -i lo -d 127.0.0.0/8 -m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP`;

/** The only IPv4 rule of a node whose pods another plugin connects. */
export const loopbackRules = `*filter\n:${inputChain} - [0:0]\n${loopbackGuard}\nCOMMIT\n`;

/**
 * Rules as `iptables-restore --noflush` input: pods may be forwarded to, and leave the cluster with the node's address. Packets from other hosts to
 * loopback addresses are dropped, because `route_localnet` would let them in (CVE-2020-8558). Packets that kube-proxy refuses are not accepted here,
 * because its chains may come later: invalid ones, and those to a service without endpoints, which are on their way to the `sink`.
 * Packets from the `bridge` that match one of `accepted` reach the node whatever its INPUT rules are, and all others go on to those rules.
 */
export function masqueradingRules(
  podCidr: string,
  clusterCidr: string,
  { sink, bridge }: { readonly sink: string; readonly bridge: string },
  accepted: readonly string[],
): string {
  const ofFamily =
    familyOf(podCidr) === 'IPv4'
      ? [loopbackGuard]
      : neighbourDiscovery.map((match) => `-A ${forwardChain} ${match} -j ACCEPT`);
  return `*filter
:${inputChain} - [0:0]
:${forwardChain} - [0:0]
${[...ofFamily, ...accepted.map((match) => `-A ${inputChain} -i ${bridge} ${match} -j ACCEPT`)].join('\n')}
-A ${forwardChain} -o ${sink} -j RETURN
-A ${forwardChain} -m conntrack --ctstate INVALID -j RETURN
-A ${forwardChain} -s ${clusterCidr} -j ACCEPT
-A ${forwardChain} -d ${clusterCidr} -j ACCEPT
COMMIT
*nat
:${postroutingChain} - [0:0]
-A ${postroutingChain} -s ${podCidr} ! -d ${clusterCidr} -j MASQUERADE
COMMIT
`;
}

/** Keeps the chains of `masqueradingRules`. */
export function masqueradingKeeper(filter: PacketFilter): RuleKeeper {
  return new RuleKeeper(filter, (chain) => [inputChain, forwardChain, postroutingChain].includes(chain), jumps);
}
