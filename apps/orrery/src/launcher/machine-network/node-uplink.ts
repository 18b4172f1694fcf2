import { nodeCidr, nodeCidrIpv6 } from '@orrery/cluster/basics';
import {
  ensureJumps,
  type IpFamily,
  IptablesPacketFilter,
  ipFamilies,
  type Jump,
  removeChains,
} from '@orrery/packet-filter';
import { forwarding, hostAccessMatches, IpNodeNetwork, KernelParameters } from '@orrery/pod-network';
import type { Disk, Processes } from '@orrery/runtime';
import type { ClusterNetwork, HostPorts } from '@orrery/service';
import { machineBridge } from '../../host/machine-claim.driver.ts';

const chain = 'ORRERY-NODES';
const rule = ['-m', 'comment', '--comment', 'orrery node traffic', '-j', chain];
const jumps: readonly Jump[] = [
  { table: 'filter', chain: 'INPUT', rule },
  { table: 'filter', chain: 'FORWARD', rule },
  { table: 'nat', chain: 'POSTROUTING', rule },
];
/** Forwarded packets have a unicast destination; of those to the host itself, only the `accepted` ones pass its firewall. */
const rules = (nodes: string, accepted: readonly string[]) => `*filter
:${chain} - [0:0]
-A ${chain} -i ${machineBridge} -m addrtype --dst-type UNICAST -j ACCEPT
${accepted.map((match) => `-A ${chain} -i ${machineBridge} ${match} -j ACCEPT`).join('\n')}
-A ${chain} -o ${machineBridge} -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
COMMIT
*nat
:${chain} - [0:0]
-A ${chain} -o lo -j RETURN
-A ${chain} -s ${nodes} ! -o ${machineBridge} -j MASQUERADE
COMMIT
`;

/** Spreads connections, not only clients, over the nodes of a load balancer. */
const multipathByPorts = 'net/ipv4/fib_multipath_hash_policy';

/** Lets nodes reach each other and the machine's `ports` whatever its INPUT and FORWARD policies are, and other machines with this one's address. */
export async function openUplink(
  processes: Processes,
  dataFolder: Disk,
  network: ClusterNetwork,
  ports: HostPorts,
): Promise<void> {
  const families = familiesOf(network);
  for (const family of families) {
    const filter = new IptablesPacketFilter(processes, [], family);
    const { gatewayIp } = (family === 'IPv6' && network.ipv6) || network;
    await filter.restore(rules(family === 'IPv4' ? nodeCidr : nodeCidrIpv6, hostAccessMatches(gatewayIp, ports)));
    await ensureJumps(filter, jumps);
  }
  await parametersOf(processes, dataFolder).enable(
    families.map((family) => forwarding[family]),
    [multipathByPorts],
  );
}

/** Undoes `openUplink`. May be repeated. */
export async function closeUplink(processes: Processes, dataFolder: Disk, network: ClusterNetwork): Promise<void> {
  for (const family of familiesOf(network)) {
    const filter = new IptablesPacketFilter(processes, [], family);
    for (const jump of jumps) await filter.removeJump(jump);
    await removeChains(filter, ['filter', 'nat'], (name) => name === chain);
  }
  await parametersOf(processes, dataFolder).restore();
}

function familiesOf({ ipv6 }: ClusterNetwork): readonly IpFamily[] {
  return ipv6 ? ipFamilies : ['IPv4'];
}

function parametersOf(processes: Processes, dataFolder: Disk): KernelParameters {
  return new KernelParameters(new IpNodeNetwork(processes), dataFolder, 'run/ip-forward');
}
