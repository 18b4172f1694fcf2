import { hash } from 'node:crypto';
import { type IpFamily, type PacketFilter, RuleKeeper } from '@orrery/packet-filter';
import { neighbourDiscovery } from '../addresses/neighbour-discovery.ts';
import type { PodNetworkConfig } from '../pod-network-config.ts';
import { type AddressRange, rangesIn, rangeText } from './address-ranges.ts';
import type { Allowance, Isolation } from './plan-isolation.ts';

const entryChain = 'ORRERY-POLICY';

export type PolicyPlace = Pick<PodNetworkConfig, 'bridge' | 'nodeHost' | 'nameServer'>;

/**
 * Keeps the chains of policies. They are in `mangle`, which a forwarded packet passes after a service's address has become a pod's, and before any rule
 * in `filter` can accept it.
 */
export function policyKeeper(filter: PacketFilter): RuleKeeper {
  const rule = ['-m', 'comment', '--comment', 'orrery network policies', '-j', entryChain];
  return new RuleKeeper(filter, (chain) => chain.startsWith(entryChain), [{ table: 'mangle', chain: 'FORWARD', rule }]);
}

/** `iptables-restore` input of one table, hence one step. It holds only numbers, no text of users. */
export function policyRules(isolations: readonly Isolation[], place: PolicyPlace, family: IpFamily): string {
  const entry = ['-m conntrack --ctstate RELATED,ESTABLISHED -j RETURN', ...firstRules(place, family)];
  const chains = new Map([[entryChain, entry]]);
  for (const { direction, addresses, allowed } of isolations) {
    const [own, other] = direction === 'Ingress' ? (['dst', 'src'] as const) : (['src', 'dst'] as const);
    const rules = [...new Set(allowed.flatMap((allowance) => allowing(allowance, other, family)))].sort();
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
function firstRules({ bridge, nodeHost, nameServer }: PolicyPlace, family: IpFamily): string[] {
  if (family === 'IPv6') {
    return [
      ...neighbourDiscovery.map((discovery) => `${discovery} -j RETURN`),
      // No policy names the link-local addresses of pods, so they would lead past all.
      ...['-s', '-d'].map((side) => `-i ${bridge} ${side} fe80::/10 -j DROP`),
    ];
  }
  const { address, serviceIp } = nameServer ?? { address: nodeHost?.machineAddress, serviceIp: nodeHost?.dnsServiceIp };
  return [
    // The kubelet's probes come from the machine.
    ...(nodeHost ? [`-s ${nodeHost.machineAddress} -i eth0 -j RETURN`] : []),
    // The name server is no pod, so that the usual rule for the pods of kube-dns could not allow it.
    ...(serviceIp ? [`-d ${address} -m conntrack --ctorigdst ${serviceIp} -j RETURN`] : []),
  ];
}

function allowing({ peers, ports }: Allowance, side: 'src' | 'dst', family: IpFamily): string[] {
  const protocol = ports?.protocol === 'UDP' ? 'udp' : ports?.protocol === 'SCTP' ? 'sctp' : 'tcp';
  const port = ports ? ` -p ${protocol} -m ${protocol} --dport ${ports.first}:${ports.last}` : '';
  return rangesIn(peers, family).map((range) => `${match(side, range)}${port} -j RETURN`);
}

function match(side: 'src' | 'dst', range: AddressRange): string {
  return `-m iprange --${side}-range ${rangeText(range)}`;
}
