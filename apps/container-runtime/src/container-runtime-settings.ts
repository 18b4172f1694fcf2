import { UnixSocketCriEndpoint } from '@orrery/cri';
import { cniPluginFolders, FileDisk } from '@orrery/runtime';
import type { PlannedCluster } from '@orrery/service';
import type { ContainerRuntimeConfig, RuncDriverConfig } from './container-runtime.config.ts';

/** The configuration as plain data. */
export interface ContainerRuntimeSettings extends Pick<ContainerRuntimeConfig, 'nodeName' | 'streaming'> {
  /** Unix socket to serve CRI v1 on, absolute. */
  readonly criSocket: string;
  readonly driver: RuncDriverConfig | SimulatedDriverSettings;
}

/** Simulated containers whose logs and volumes lie in folders that a kubelet in another process shares. All absolute. */
export interface SimulatedDriverSettings {
  readonly kind: 'simulated';
  readonly podLogsFolder: string;
  readonly podVolumesFolder: string;
  /** With it, connections follow Services and NetworkPolicies, and reach other nodes. That needs the permissions of `simulatedRuntimeUser`. */
  readonly clusterDomain?: string;
}

/** The settings of the runtime of a planned node. */
export function containerRuntimeSettings(
  {
    containers,
    layout,
    network,
  }: Pick<PlannedCluster, 'containers' | 'layout'> & Partial<Pick<PlannedCluster, 'network'>>,
  node: string,
): ContainerRuntimeSettings {
  const paths = layout.node(node);
  const own = network?.hosts?.[node];
  return {
    nodeName: node,
    criSocket: paths.criSocket,
    streaming: { bindAddress: '127.0.0.1', port: 0 },
    driver:
      containers === 'runc'
        ? {
            kind: 'runc',
            folder: paths.runtime,
            runcPath: 'runc',
            cni: { binFolders: cniPluginFolders, configFolder: paths.cniConfig, ...(own?.root && { root: own.root }) },
            cgroupParent: own ? `/orrery/${node}` : '/orrery',
            ...(own && { nodeNamespaces: own.namespaces }),
            archivesFolder: layout.archives,
            layersFolder: sharedLayersFolder(layout.root),
            optionsFile: `${layout.root}/container-runtime.json`,
          }
        : {
            kind: 'simulated',
            podLogsFolder: paths.podLogs,
            podVolumesFolder: paths.pods,
            clusterDomain: 'cluster.local',
          },
  };
}

/** Among the nodes, whose files keep the owners and modes that images gave them. No node's name begins with a dot. */
export function sharedLayersFolder(root: string): string {
  return `${root}/nodes/.layers`;
}

export function configureContainerRuntime({
  criSocket,
  driver,
  ...rest
}: ContainerRuntimeSettings): ContainerRuntimeConfig {
  return {
    ...rest,
    endpoint: new UnixSocketCriEndpoint(criSocket),
    driver:
      driver.kind === 'runc'
        ? driver
        : {
            ...driver,
            podLogs: new FileDisk(driver.podLogsFolder),
            podVolumes: new FileDisk(driver.podVolumesFolder),
          },
  };
}
