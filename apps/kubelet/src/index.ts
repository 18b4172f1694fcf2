import { type BuiltInService, mountTools, type ServiceProcess, serviceModule } from '@orrery/service';
import { readTracing } from './configuration/read-tracing.ts';
import type { KubeletConfig } from './kubelet-config.ts';
import { configureKubelet, type KubeletSettings, kubeletSettings } from './kubelet-settings.ts';

export { readNodePolicy } from './configuration/node-policy.ts';
export { readTracing } from './configuration/read-tracing.ts';
export type { KubeletConfig, KubeletHttpsConfig } from './kubelet-config.ts';
export type { KubeletSettings } from './kubelet-settings.ts';
export { SimulatedNodeVolumes } from './local-volumes/simulated-node-volumes.ts';
export { VolumeDirectory } from './local-volumes/volume-directory.driver.ts';
export { readLog } from './logs/log-reader.ts';
export { type Machine, simulatedMachine } from './node/machine.ts';
export type { NodeAssignment } from './node/node-registration.ts';
export type { GrpcProbe, HttpProbe, ProbeNetwork, ProbeTarget, TcpProbe } from './probes/probe-network.ts';
export { finishedContainers, restartedContainers } from './restore/saved-containers.ts';
export { readUpkeepPolicy } from './upkeep/upkeep-policy.ts';
export { populatedHostPaths } from './volumes/own-host-paths.driver.ts';
export { containerLogPath, PodFolders, podLogFolder } from './volumes/pod-folders.ts';
export type { VolumeDriver } from './volumes/volume-driver.ts';

/** The node agent. */
export const kubeletService: BuiltInService<KubeletConfig, KubeletSettings> = {
  name: 'kubelet',
  perNode: true,
  user: 'system:node:{node}',
  follows: [
    { group: '', resource: 'pods', ofNode: true },
    { group: '', resource: 'nodes' },
    { group: '', resource: 'services' },
  ],
  settings: (cluster, { node }) => kubeletSettings(cluster, node),
  configure: configureKubelet,
  tracing: ({ configuration, tracing }) => readTracing(configuration) ?? tracing,
  module: serviceModule(async () => (await import('./kubelet.module.ts')).KubeletModule),
  isOfSimulatedNode: ({ simulated }) => simulated === true,
  deployment: {
    onNode: { rights: 'privileged', sharesMounts: true },
    tools: [...mountTools, 'blkid', 'chmod', 'chgrp', 'find'],
  },
  settingNames: {
    kubernetesVersion: true,
    featureGates: true,
    nodeName: true,
    nodeIp: true,
    nodeIpv6: true,
    kubeconfig: true,
    configuration: true,
    tracing: true,
    hasCloudProvider: true,
    networkNamespace: true,
    probesFromNode: true,
    tunnelsToPods: true,
    cgroupRoot: true,
    labels: true,
    folder: true,
    podLogsFolder: true,
    serviceLogsFolder: true,
    https: true,
    capacity: true,
    clusterDns: true,
    clusterDomain: true,
    nodeStatusIntervalMs: true,
    leaseIntervalMs: true,
    runChecks: true,
    podsOutliveRuntime: true,
    criSocket: true,
    isRuntimeExternal: true,
    simulated: true,
    nodeRoot: true,
    nodeMounts: true,
    ownHostPaths: true,
    nodeAddresses: true,
  },
};

/** The kubelet as it stands in a configuration file. */
export const kubeletProcess: ServiceProcess<KubeletSettings, KubeletConfig> = {
  service: kubeletService,
  configure: configureKubelet,
};
