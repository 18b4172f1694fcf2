import { join } from 'node:path';
import { type ClusterLayout, layoutIn, machineCniFolder, networkOf } from '@orrery/cluster';
import { containerRuntimeSettings } from '@orrery/container-runtime';
import { removeServiceRules } from '@orrery/kube-proxy';
import { HostVolumes } from '@orrery/kubelet/host-volumes';
import { IptablesPacketFilter } from '@orrery/packet-filter';
import { cleanupPodNetwork, cniFile, IpNodeNetwork, podNetworkSettings } from '@orrery/pod-network';
import { createLogger, FileDisk, forEachBounded, type Host, systemHost, systemProcesses } from '@orrery/runtime';
import type { ClusterNetwork } from '@orrery/service';
import { nodesOf } from '../data-directory/cluster-record.ts';
import { lastOptions, readRecord } from '../data-directory/record-file.driver.ts';
import { isClaimedByOther, machineBridge } from '../host/machine-claim.driver.ts';
import { removeExternalPods } from '../nodes/external-runtime/external-runtime.driver.ts';
import { resolvedOptions } from '../options/up-options.ts';
import { ensureNamespaces, removeNamespaces } from './machine-network/node-namespaces.driver.ts';
import { closeUplink } from './machine-network/node-uplink.ts';
import { withOwnCgroup } from './node-bootstrap/plan-node.ts';
import { removeContainers } from './remove-containers.ts';

const nodesAtOnceMax = 4;
/** Containers, mounts and namespaces; then service rules and the network. The result says what may be left. */
export async function cleanMachine(layout: ClusterLayout): Promise<string | undefined> {
  // Only the cluster with the bridge has containers. The runtime's state in a copy of its directory names those same containers.
  if (await isClaimedByOther(systemProcesses, layout.root)) return undefined;
  const { runtimeSocket } = readRecord(layout.root).resolved ?? {};
  const leftovers = runtimeSocket && (await removeExternalPods(runtimeSocket, layout));
  await cleanNodes(layout);
  if (runtimeSocket && !(await isClaimedByOther(systemProcesses, layout.root)))
    await new FileDisk(machineCniFolder).remove(cniFile);
  return leftovers;
}

async function cleanNodes(layout: ClusterLayout): Promise<void> {
  const logger = createLogger({ level: 'info', file: layout.logFile('down') });
  const last = lastOptions(layout) ?? resolvedOptions({});
  const nodes = nodesOf(last);
  const network = networkOf({ ...last, containers: 'runc', nodes }, layout);
  const host = (unit: string): Host => systemHost({ dataFolder: layout.service(unit), logger });
  await forEachBounded(nodes, nodesAtOnceMax, async (node) => {
    const own = network.hosts?.[node];
    // Network plugins need a namespace to give addresses back in, also after the machine has restarted.
    if (own) await ensureNamespaces(systemProcesses, node, own);
    const settings = containerRuntimeSettings({ containers: 'runc', layout: layoutIn(network, layout), network }, node);
    await removeContainers(
      last.joined ? withOwnCgroup(settings) : settings,
      network,
      host(`container-runtime-${node}`),
    );
    if (own) await removeNamespaces(systemProcesses, own);
    if (own?.root) await shutDownRoot(own.root.folder);
    // With its configuration the node would be Ready at the next start before it has a network.
    await new FileDisk(layout.node(node).cniConfig).remove(cniFile);
  });
  if (await isClaimedByOther(systemProcesses, layout.root)) return;
  const [node = ''] = nodes;
  if (!network.hosts) return cleanSingleNode(layout, network, node, host(`pod-network-${node}`));
  await closeUplink(systemProcesses, new FileDisk(layout.root), network);
  await new IpNodeNetwork(systemProcesses).removeLink(machineBridge);
}

/** As a reboot would: what privileged pods have mounted goes, and so does the content of /run. */
async function shutDownRoot(folder: string): Promise<void> {
  const files = new HostVolumes();
  await files.unmount(folder);
  await files.remove(join(folder, 'run'));
}

/** The rules and devices of a node that is the machine itself. */
async function cleanSingleNode(
  layout: ClusterLayout,
  network: ClusterNetwork,
  node: string,
  host: Host,
): Promise<void> {
  const packetFilter = new IptablesPacketFilter(systemProcesses);
  await removeServiceRules(systemProcesses);
  const ipv6Filter = new IptablesPacketFilter(systemProcesses, [], 'IPv6');
  const { cniConfigFolder, ...settings } = podNetworkSettings({ layout, network }, node);
  await cleanupPodNetwork(
    { ...settings, cniConfig: new FileDisk(cniConfigFolder) },
    { network: new IpNodeNetwork(systemProcesses), packetFilter, ipv6Filter, host },
  );
}
