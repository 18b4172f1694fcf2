import { hash } from 'node:crypto';
import type { Allowance, Isolation } from '@orrery/api/routing';
import { type AddressRange, merged, rangesIn, rangesOf, rangeText } from '@orrery/api/routing';
import { type IpFamily, type PacketFilter, RuleKeeper } from '@orrery/packet-filter';
import { neighbourDiscovery } from '../addresses/neighbour-discovery.ts';
import type { PodNetworkConfig } from '../pod-network-config.ts';

export const entryChain = 'ORRERY-POLICY';
/** Drops what pods may not send to built-in services. Where the node is their machine, such packets are not forwarded, so INPUT jumps here too. */
const builtInChain = 'ORRERY-BUILT-IN';
const openConnections = '-m conntrack --ctstate RELATED,ESTABLISHED -j RETURN';

export type PolicyPlace = Pick<PodNetworkConfig, 'bridge' | 'nodeHost'>;

/**
 * Keeps the chains of policies. They are in `mangle`, which a forwarded packet passes after a service's address has become a pod's, and before any rule
 * in `filter` can accept it.
 */
export function policyKeeper(filter: PacketFilter): RuleKeeper {
  const jump = (chain: string, target: string) => ({
    table: 'mangle' as const,
    chain,
    rule: ['-m', 'comment', '--comment', 'orrery network policies', '-j', target],
  });
  const jumps = [jump('FORWARD', entryChain), jump('INPUT', builtInChain)];
  return new RuleKeeper(filter, (chain) => chain.startsWith(entryChain) || chain === builtInChain, jumps);
}

/** `iptables-restore` input of one table, hence one step. It holds only numbers, no text of users. */
export function policyRules(isolations: readonly Isolation[], place: PolicyPlace, family: IpFamily): string {
  const entry = [openConnections, ...firstRules(place, family), `-j ${builtInChain}`];
  const chains = new Map([
    [entryChain, entry],
    [builtInChain, [`! -i ${place.bridge} -j RETURN`, openConnections, ...refusing(isolations, family)]],
  ]);
  for (const { direction, addresses, allowed } of isolations) {
    const [own, other] = direction === 'Ingress' ? (['dst', 'src'] as const) : (['src', 'dst'] as const);
    const matches = new Set(allowed.flatMap((allowance) => matching(allowance, other, family)));
    const rules = [...matches].map((one) => `${one} -j RETURN`).sort();
    // Pods with the same rules share a chain.
    const chain = `${entryChain}-${hash('sha256', rules.join('\n'), 'base64url').slice(0, 14)}`;
    chains.set(chain, [...rules, '-j DROP']);
    for (const range of rangesIn(addresses, family)) {
      // A pod always reaches itself, also through a service.
      const notItself = range[0] === range[1] ? ` ! --${other}-range ${rangeText(range)}` : '';
      entry.push(`${match(own, range)}${notItself} -j ${chain}`);
    }
  }
  const declared = [...chains.keys()].map((chain) => `:${chain} - [0:0]`);
  const lines = [...chains].flatMap(([chain, rules]) => rules.map((rule) => `-A ${chain} ${rule}`));
  return ['*mangle', ...declared, ...lines, 'COMMIT', ''].join('\n');
}

/** Rules that hold whatever the policies say. */
function firstRules({ nodeHost }: PolicyPlace, family: IpFamily): string[] {
  if (family === 'IPv6') return neighbourDiscovery.map((discovery) => `${discovery} -j RETURN`);
  // The kubelet's probes come from the machine. So do the ingress controller's requests, to which it applies the policies itself.
  return nodeHost ? [`-s ${nodeHost.machineAddress} -i eth0 -j RETURN`] : [];
}

function refusing(isolations: readonly Isolation[], family: IpFamily): string[] {
  const pairs = isolations.flatMap(({ addresses, refused }) => refused.map((port) => ({ port, addresses })));
  return [...Map.groupBy(pairs, ({ port }) => port)].flatMap(([{ address, boundPort, target }, ofPort]) => {
    const ports = { protocol: target.protocol, first: boundPort, last: boundPort };
    const senders = rangesIn(merged(ofPort.flatMap(({ addresses }) => addresses)), family);
    return matching({ peers: rangesOf(address), ports }, 'dst', family).flatMap((destination) =>
      senders.map((range) => `${match('src', range)} ${destination} -j DROP`),
    );
  });
}

function matching({ peers, ports }: Allowance, side: 'src' | 'dst', family: IpFamily): string[] {
  const protocol = ports?.protocol === 'UDP' ? 'udp' : ports?.protocol === 'SCTP' ? 'sctp' : 'tcp';
  const port = ports ? ` -p ${protocol} -m ${protocol} --dport ${ports.first}:${ports.last}` : '';
  return rangesIn(peers, family).map((range) => `${match(side, range)}${port}`);
}

function match(side: 'src' | 'dst', range: AddressRange): string {
  return `-m iprange --${side}-range ${rangeText(range)}`;
}
