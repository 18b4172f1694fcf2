import { ensureJumps, type Jump, type PacketFilter, removeChains } from '@orrery/packet-filter';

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

/**
 * Rules as `iptables-restore --noflush` input: pods may be forwarded to, and leave the cluster with the node's address. Packets from other hosts to
 * loopback addresses are dropped, because `route_localnet` would let them in (CVE-2020-8558).
 */
export function masqueradingRules(podCidr: string, clusterCidr: string): string {
  return `*filter
:${inputChain} - [0:0]
:${forwardChain} - [0:0]
-A ${inputChain} ! -i lo -d 127.0.0.0/8 -m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP
-A ${forwardChain} -s ${clusterCidr} -j ACCEPT
-A ${forwardChain} -d ${clusterCidr} -j ACCEPT
COMMIT
*nat
:${postroutingChain} - [0:0]
-A ${postroutingChain} -s ${podCidr} ! -d ${clusterCidr} -j MASQUERADE
COMMIT
`;
}

export async function applyMasquerading(filter: PacketFilter, podCidr: string, clusterCidr: string): Promise<void> {
  await filter.restore(masqueradingRules(podCidr, clusterCidr));
  await ensureJumps(filter, jumps);
}

export async function removeMasquerading(filter: PacketFilter): Promise<void> {
  for (const jump of jumps) await filter.removeJump(jump);
  await removeChains(filter, ['filter', 'nat'], (chain) =>
    [inputChain, forwardChain, postroutingChain].includes(chain),
  );
}
