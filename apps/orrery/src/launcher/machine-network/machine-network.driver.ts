import { existsSync } from 'node:fs';
import { type ClusterLayout, loadBalancerCidr, nodeCidr, nodeCidrIpv6 } from '@orrery/cluster';
import { cniFile, IpNodeNetwork, routeProtocol, sinkDevice } from '@orrery/pod-network';
import { CommandNotFoundError, FileDisk, forEachBounded, type Processes } from '@orrery/runtime';
import { type ClusterNetwork, inEachFamily } from '@orrery/service';
import { claimMachine, machineBridge } from '../../host/machine-claim.driver.ts';
import { ipBatch, mustRun } from '../../host/network-commands.ts';
import { CommandError } from '../../terminal/terminal.ts';
import { recordedPorts } from '../plan-server.ts';
import { connectNode, ensureNamespaces } from './node-namespaces.driver.ts';
import { openUplink } from './node-uplink.ts';

/** Nodes that are made at once. */
const nodesAtOnceMax = 8;

/**
 * Prepares the machine for the cluster in the folder `root`, before its services start: the bridge, the gateway's address, and the nodes that are hosts
 * of their own. Finishes what an earlier start has left. Throws `CommandError`.
 */
export async function prepareMachineNetwork(
  processes: Processes,
  root: string,
  network: ClusterNetwork,
): Promise<void> {
  const { ipv6, spansMachines } = network;
  if (ipv6 && !existsSync('/proc/sys/net/ipv6'))
    throw new CommandError('dual stack needs IPv6, which this kernel lacks');
  for (const range of neededRanges(network)) await mustBeFree(processes, range);
  await claimMachine(processes, root);
  await loadBridgeFilter(processes);
  if (network.hosts) return connectHosts(processes, root, network);
  if (spansMachines) return;
  // Not on the pods' bridge: the node's range is not known yet, and the network plugin takes no second address there.
  for (const address of inEachFamily(network, 'gatewayIp'))
    await new IpNodeNetwork(processes).ensureBridge(sinkDevice, address);
}

/** A node alone does with a part of the IPv4 ranges, so it also starts on a machine that is itself a pod. Another plugin has routes of its own to pods. */
function neededRanges(network: ClusterNetwork): string[] {
  const { hosts, ipv6, spansMachines, cni } = network;
  const families = [...(hosts || spansMachines ? [network] : []), ...(ipv6 ? [ipv6] : [])];
  return [
    ...(hosts ? [nodeCidr, ...(ipv6 ? [nodeCidrIpv6] : [])] : []),
    ...families.flatMap(({ clusterCidr, serviceCidr }) => (cni && !hosts ? serviceCidr : [clusterCidr, serviceCidr])),
    loadBalancerCidr,
  ];
}

async function connectHosts(processes: Processes, root: string, network: ClusterNetwork): Promise<void> {
  const { gatewayIp, serviceCidr, ipv6 } = network;
  const hosts = Object.entries(network.hosts ?? {});
  const firstNode = hosts[0]?.[1];
  await ipBatch(processes, [
    `address replace ${gatewayIp}/24 dev ${machineBridge}`,
    // Addresses that no node has must not leave by the machine's default route.
    ...[...inEachFamily(network, 'clusterCidr'), loadBalancerCidr].map(
      (range) => `route replace ${range} dev ${machineBridge}`,
    ),
    // The machine has no rules for services: it uses the first node's.
    `route replace ${serviceCidr} via ${firstNode?.address}`,
    ...(ipv6
      ? [
          `address replace ${ipv6.gatewayIp}/64 dev ${machineBridge} nodad`,
          `route replace ${ipv6.serviceCidr} via ${firstNode?.ipv6Address}`,
        ]
      : []),
  ]);
  await openUplink(processes, new FileDisk(root), network, recordedPorts(root, network));
  await forEachBounded(hosts, nodesAtOnceMax, async ([node, host]) => {
    await ensureNamespaces(processes, node, host);
    await connectNode(processes, host);
  });
}

interface ShownRoute {
  readonly dst: string;
  readonly dev?: string;
  readonly protocol?: string;
  readonly nexthops?: readonly { readonly dev?: string }[];
}

function isOrrerys({ nexthops, dev = nexthops?.[0]?.dev, protocol }: ShownRoute): boolean {
  return protocol === routeProtocol || dev?.startsWith('orrery') === true;
}

/** Orrery's own routes are left to the claim, which can name their cluster. */
async function mustBeFree(processes: Processes, range: string): Promise<void> {
  const listed = await mustRun(processes, [
    'ip',
    range.includes(':') ? '-6' : '-4',
    '-json',
    'route',
    'show',
    'table',
    'all',
    'root',
    range,
  ]);
  const taken = (JSON.parse(listed) as ShownRoute[]).find((route) => !isOrrerys(route));
  if (taken === undefined) return;
  throw new CommandError(
    `the cluster needs the CIDR ${range}, but this host routes ${taken.dst} to ${taken.dev ?? 'nowhere'}; ` +
      'remove that route, or start with --containers simulated',
  );
}

/**
 * Without this module, packets between pods on one bridge pass no rules. Where it cannot be loaded, pod-network warns. Once loaded it filters every
 * bridge, which cuts off virtual machines where the FORWARD policy is DROP; so that is switched off again, and pod-network asks for its own bridge.
 */
export async function loadBridgeFilter(processes: Processes): Promise<void> {
  if (existsSync('/proc/sys/net/bridge')) return;
  try {
    if ((await processes.run('modprobe', ['br_netfilter'])).exitCode !== 0) return;
  } catch (error) {
    if (error instanceof CommandNotFoundError) return;
    throw error;
  }
  for (const tables of ['iptables', 'ip6tables', 'arptables'])
    await new IpNodeNetwork(processes).setParameter(`net/bridge/bridge-nf-call-${tables}`, '0');
}

/** For nodes in new namespaces: with the configuration of their last start they would be Ready before they have a network. */
export async function removeStaleCniConfig(layout: ClusterLayout, nodes: readonly string[]): Promise<void> {
  for (const node of nodes) await new FileDisk(layout.node(node).cniConfig).remove(cniFile);
}
