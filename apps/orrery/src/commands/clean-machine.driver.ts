import { MemoryBroker, Subjects } from '@orrery/bus';
import { containerRuntimeService, containerRuntimeSettings, type RuncDriverConfig } from '@orrery/container-runtime';
import { InProcessCriEndpoint } from '@orrery/cri';
import { cleanupKubeProxy } from '@orrery/kube-proxy';
import { IptablesPacketFilter } from '@orrery/packet-filter';
import { cleanupPodNetwork, cniFile, IpNodeNetwork, podNetworkSettings } from '@orrery/pod-network';
import { createLogger, FileDisk, forEachBounded, type Host, systemHost, systemProcesses } from '@orrery/runtime';
import { type ClusterNetwork, ORRERY_VERSION, startService } from '@orrery/service';
import type { ClusterLayout } from '../cluster-plan/cluster-layout.ts';
import { clusterNetwork, networkOf } from '../cluster-plan/cluster-plan.ts';
import { nodeNames } from '../cluster-plan/node-hosts.ts';
import { isClaimedByOther, machineBridge } from '../machine-network/machine-claim.driver.ts';
import { ensureNamespaces, removeNamespaces } from '../machine-network/node-namespaces.driver.ts';
import { closeUplink } from '../machine-network/node-uplink.ts';
import { lastStart } from './last-start.driver.ts';

/** Pods that are removed at once: each mostly waits for programs of its own. */
const removalsMax = 16;
const nodesAtOnceMax = 4;

/** Containers, mounts and namespaces; then service rules and the network, unless they are another cluster's. */
export async function cleanMachine(layout: ClusterLayout): Promise<void> {
  const logger = createLogger({ level: 'info', file: layout.logFile('down') });
  const nodes = nodeNames(lastStart(layout.root)?.nodes ?? 1);
  const network = networkOf({ containers: 'runc', nodes }, layout);
  const host = (unit: string): Host => systemHost({ dataFolder: layout.service(unit), logger });
  await forEachBounded(nodes, nodesAtOnceMax, async (node) => {
    const own = network.hosts?.[node];
    // Network plugins need a namespace to give addresses back in, also after the machine has restarted.
    if (own) await ensureNamespaces(systemProcesses, node, own);
    await removeContainers(layout, network, node, host(`container-runtime-${node}`));
    if (own) await removeNamespaces(systemProcesses, own);
    // With its configuration the node would be Ready at the next start before it has a network.
    await new FileDisk(layout.node(node).cniConfig).remove(cniFile);
  });
  if (await isClaimedByOther(systemProcesses, layout.root)) return;
  if (!network.hosts) return cleanSingleNode(layout, 'node-1', host('pod-network-node-1'));
  await closeUplink(systemProcesses, new FileDisk(layout.root));
  await new IpNodeNetwork(systemProcesses).removeLink(machineBridge);
}

/** The rules and devices of a node that is the machine itself. */
async function cleanSingleNode(layout: ClusterLayout, node: string, host: Host): Promise<void> {
  const packetFilter = new IptablesPacketFilter(systemProcesses);
  await cleanupKubeProxy(packetFilter);
  const { cniConfigFolder, ...settings } = podNetworkSettings({ layout, network: clusterNetwork }, node);
  await cleanupPodNetwork(
    { ...settings, cniConfig: new FileDisk(cniConfigFolder) },
    { network: new IpNodeNetwork(systemProcesses), packetFilter, host },
  );
}

/** Asks a runtime, started for this only, to remove every pod sandbox with its containers. */
async function removeContainers(
  layout: ClusterLayout,
  network: ClusterNetwork,
  node: string,
  host: Host,
): Promise<void> {
  const endpoint = new InProcessCriEndpoint();
  const broker = new MemoryBroker({ timers: host.timers, logger: host.logger });
  const bus = broker.connect();
  const running = await startService(
    containerRuntimeService,
    {
      nodeName: node,
      endpoint,
      streaming: undefined,
      driver: containerRuntimeSettings({ containers: 'runc', layout, network }, node).driver as RuncDriverConfig,
    },
    { host, bus, subjects: new Subjects('down'), instance: node },
    { processId: process.pid, version: ORRERY_VERSION },
  );
  const cri = await endpoint.connect();
  const { items } = await cri.listPodSandbox({ filter: undefined });
  await forEachBounded(items, removalsMax, async ({ id }) => {
    await cri.stopPodSandbox({ podSandboxId: id });
    await cri.removePodSandbox({ podSandboxId: id });
  });
  cri.close();
  await running.stop();
  await bus.close();
}
