import { releaseChoiceOf } from '@orrery/api/objects';
import { UnixSocketCriEndpoint } from '@orrery/cri';
import { FileDisk, type Host, NodeRoot, type NodeRootSettings } from '@orrery/runtime';
import {
  type NodeMount,
  nodeServicePorts,
  type PlannedCluster,
  plannedBindAddress,
  plannedRunChecks,
  resolvableNodes,
} from '@orrery/service';
import { defaultEvictionHard } from './configuration/eviction-policy.ts';
import { SimulatedProbeNetwork } from './execution/simulated-probe-network.ts';
import type { KubeletConfig } from './kubelet-config.ts';
import { simulatedMachine } from './node/machine.ts';
import { HostVolumes } from './volumes/host-volumes.driver.ts';
import type { OwnHostPathsSettings } from './volumes/own-host-paths.driver.ts';
import { SimulatedHostVolumes } from './volumes/simulated-host-volumes.driver.ts';

/** The configuration as plain data. */
export interface KubeletSettings
  extends Pick<
    KubeletConfig,
    | 'kubernetesVersion'
    | 'featureGates'
    | 'nodeName'
    | 'nodeIp'
    | 'nodeIpv6'
    | 'nodeAddresses'
    | 'kubeconfig'
    | 'configuration'
    | 'tracing'
    | 'hasCloudProvider'
    | 'labels'
    | 'folder'
    | 'podLogsFolder'
    | 'serviceLogsFolder'
    | 'https'
    | 'capacity'
    | 'cgroupRoot'
    | 'networkNamespace'
    | 'probesFromNode'
    | 'tunnelsToPods'
    | 'clusterDns'
    | 'clusterDomain'
    | 'nodeStatusIntervalMs'
    | 'leaseIntervalMs'
    | 'runChecks'
    | 'podsOutliveRuntime'
  > {
  /** Unix socket of a CRI v1 runtime, absolute. */
  readonly criSocket: string;
  /** The runtime is no service of the cluster, so `criSocket` is used even where all services share one process. */
  readonly isRuntimeExternal?: boolean;
  /** The runtime's containers are simulated: they run on a machine that does not exist. */
  readonly simulated: boolean;
  /** Where the node has hostPaths of its own. Default: all are the host's. */
  readonly nodeRoot?: NodeRootSettings;
  /** Paths of the host that hostPath volumes find under other names. */
  readonly nodeMounts?: readonly NodeMount[];
  /** hostPaths are stored in `folder`, except for those that are shared. Default: they are the host's. */
  readonly ownHostPaths?: OwnHostPathsSettings;
}

/** An external runtime also holds the user's own images, which garbage collection and disk pressure would delete. */
const keepingImages = {
  imageGCHighThresholdPercent: 100,
  evictionHard: { 'memory.available': defaultEvictionHard['memory.available'] },
};

const cniPaths = ['/etc/cni', '/opt/cni', '/var/lib/cni'];
const externalRuntimePaths = [
  ...cniPaths,
  ...['/run/containerd', '/run/crio', '/run/docker', '/run/docker.sock'],
  ...['/var/lib/containerd', '/var/lib/containers', '/var/lib/docker'],
];
const networkPluginPaths = [...cniPaths, '/run/calico', '/run/cilium', '/run/flannel', '/var/lib/calico'];

/** The settings of the kubelet of a planned node. */
export function kubeletSettings(cluster: PlannedCluster, node: string): KubeletSettings {
  const { containers, layout, certificates, network } = cluster;
  const real = containers === 'runc';
  const paths = layout.node(node);
  const keyPair = certificates.kubelets[node];
  const own = network.hosts?.[node];
  const nodeIpv6 = own?.ipv6Address ?? (real ? network.ipv6?.gatewayIp : undefined);
  const nodeAddresses = resolvableNodes(cluster);
  return {
    nodeName: node,
    ...releaseChoiceOf(cluster),
    ...(nodeIpv6 && { nodeIpv6 }),
    ...(nodeAddresses && { nodeAddresses }),
    configuration: {
      ...(real && { evictionHard: defaultEvictionHard }),
      ...(cluster.runtimeSocket !== undefined && keepingImages),
      ...cluster.kubeletConfiguration,
    },
    hasCloudProvider: (cluster.cloudProvider ?? 'none') !== 'none',
    nodeIp: own?.address ?? (real ? network.gatewayIp : '127.0.0.1'),
    ...(own && { networkNamespace: own.namespaces.network, cgroupRoot: `/orrery/${node}` }),
    // Another plugin's NetworkPolicies exempt the node, but not the host.
    ...(own?.root && { nodeRoot: own.root, probesFromNode: true }),
    ...(cluster.nodeMounts && { nodeMounts: cluster.nodeMounts.filter((mount) => (mount.node ?? node) === node) }),
    ...(cluster.hostPaths === 'node' && { ownHostPaths: { shared: sharedPaths(cluster, node) } }),
    criSocket: paths.criSocket,
    ...(cluster.runtimeSocket !== undefined && { isRuntimeExternal: true }),
    simulated: !real,
    ...(!real && { runChecks: plannedRunChecks(cluster) }),
    ...(network.clusterDns && { clusterDns: network.clusterDns }),
    folder: paths.pods,
    podLogsFolder: paths.podLogs,
    serviceLogsFolder: layout.logs,
    ...(keyPair && {
      https: {
        bindAddress: plannedBindAddress(cluster, node),
        port: real ? nodeServicePorts.kubelet : 0,
        ...keyPair,
        clientCertificateAuthority: certificates.authority.certificate,
      },
    }),
  };
}

/** What the node's runtime and network plugin use on the host, so that pods must find the same files. */
function sharedPaths({ layout, runtimeSocket, network }: PlannedCluster, node: string): string[] {
  const { root, criSocket } = layout.node(node);
  return [root, criSocket, ...(runtimeSocket ? externalRuntimePaths : []), ...(network.cni ? networkPluginPaths : [])];
}

export function configureKubelet(
  { criSocket, isRuntimeExternal: _, simulated, nodeRoot, nodeMounts, ownHostPaths, ...rest }: KubeletSettings,
  { processes }: Host,
): KubeletConfig {
  return {
    ...rest,
    cri: new UnixSocketCriEndpoint(criSocket),
    podLogs: new FileDisk(rest.podLogsFolder),
    volumes: simulated
      ? new SimulatedHostVolumes(rest.folder, processes)
      : new HostVolumes({
          folder: rest.folder,
          mounts: nodeMounts,
          ownHostPaths,
          ...(processes && { processes }),
          ...(nodeRoot && { root: new NodeRoot(nodeRoot) }),
        }),
    ...(simulated && {
      machine: simulatedMachine,
      probeNetwork: new SimulatedProbeNetwork(new UnixSocketCriEndpoint(criSocket)),
    }),
  };
}
