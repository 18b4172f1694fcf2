import { existsSync } from 'node:fs';
import { IpNodeNetwork, sinkDevice } from '@orrery/pod-network';
import { CommandNotFoundError, FileDisk, forEachBounded, type Processes } from '@orrery/runtime';
import type { ClusterNetwork } from '@orrery/service';
import { nodeCidr } from '../cluster-plan/node-hosts.ts';
import { claimMachine, machineBridge } from './machine-claim.driver.ts';
import { ipBatch, MachineNetworkError, mustRun } from './network-commands.ts';
import { connectNode, ensureNamespaces } from './node-namespaces.driver.ts';
import { openUplink } from './node-uplink.ts';

/** Nodes that are made at once. */
const nodesAtOnceMax = 8;

/**
 * Prepares the machine for the cluster in the folder `root`, before its services start: the bridge, the gateway's address, and the nodes that are hosts
 * of their own. Finishes what an earlier start has left. Throws `MachineNetworkError`.
 */
export async function prepareMachineNetwork(
  processes: Processes,
  root: string,
  network: ClusterNetwork,
): Promise<void> {
  const { clusterCidr, serviceCidr, gatewayIp } = network;
  const hosts = Object.entries(network.hosts ?? {});
  const firstNode = hosts[0]?.[1];
  if (firstNode) for (const range of [nodeCidr, clusterCidr, serviceCidr]) await mustBeFree(processes, range);
  await claimMachine(processes, root);
  await loadBridgeFilter(processes);
  // Not on the pods' bridge: the node's range is not known yet, and the network plugin takes no second address there.
  if (!firstNode) return new IpNodeNetwork(processes).ensureBridge(sinkDevice, `${gatewayIp}/32`);
  await ipBatch(processes, [
    `address replace ${gatewayIp}/24 dev ${machineBridge}`,
    // Pod addresses that no node has must not leave by the machine's default route.
    `route replace ${clusterCidr} dev ${machineBridge}`,
    // The machine has no rules for services: it uses the first node's.
    `route replace ${serviceCidr} via ${firstNode.address}`,
  ]);
  await openUplink(processes, new FileDisk(root));
  await forEachBounded(hosts, nodesAtOnceMax, async ([node, host]) => {
    await ensureNamespaces(processes, node, host);
    await connectNode(processes, node, host);
  });
}

/** Routes over Orrery's own devices are left to the claim, which can name their cluster. */
async function mustBeFree(processes: Processes, range: string): Promise<void> {
  const listed = await mustRun(processes, ['ip', '-4', '-json', 'route', 'show', 'table', 'all', 'root', range]);
  const taken = (JSON.parse(listed) as { dst: string; dev?: string }[]).find(({ dev }) => !dev?.startsWith('orrery'));
  if (taken === undefined) return;
  throw new MachineNetworkError(
    `the cluster needs the addresses ${range}, but this machine routes ${taken.dst} to ${taken.dev ?? 'nowhere'}; ` +
      'free them, or start with --containers simulated',
  );
}

/** Without this module, packets between pods on one bridge pass no rules. Where it cannot be loaded, pod-network warns. */
async function loadBridgeFilter(processes: Processes): Promise<void> {
  if (existsSync('/proc/sys/net/bridge')) return;
  try {
    await processes.run('modprobe', ['br_netfilter']);
  } catch (error) {
    if (!(error instanceof CommandNotFoundError)) throw error;
  }
}
