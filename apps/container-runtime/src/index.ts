import { type BuiltInService, packetFilterTools, type ServiceProcess, serviceModule } from '@orrery/service';
import type { ContainerRuntimeConfig } from './container-runtime.config.ts';
import {
  type ContainerRuntimeSettings,
  configureContainerRuntime,
  containerRuntimeSettings,
} from './container-runtime-settings.ts';
import type { NamespacesProblem } from './local-network/namespaces-problem.driver.ts';

export type {
  ContainerRuntimeConfig,
  RegistriesConfig,
  RuncDriverConfig,
  SimulatedDriverConfig,
} from './container-runtime.config.ts';
export {
  type ContainerRuntimeSettings,
  containerRuntimeSettings,
  type SimulatedDriverSettings,
  sharedLayersFolder,
} from './container-runtime-settings.ts';
export * from './image-build/build-image.ts';
export {
  type ArchivedImages,
  archivedImages,
  archiveOfImage,
} from './image-build/export-archive.driver.ts';
export {
  type ArchiveInput,
  archiveReferences,
  busyboxFiles,
  importArchive,
  NoImageArchiveError,
  storeArchive,
} from './image-build/image-archives.driver.ts';
export { platformWarning, UnusableImageError } from './image-build/image-platform.ts';
export { type ImageCheck, LoadedImages } from './image-build/loaded-images.driver.ts';
export {
  findPortableImages,
  installPortableImages,
  layersOf,
  type PortableImage,
  type UsedImage,
} from './image-build/portable-images.driver.ts';
export type { ServiceDiscovery } from './local-network/local-network.ts';
export { ImageMappingError, ImageMappings } from './local-pods/image-mappings.ts';
export { LocalPods, type LocalPodsListing } from './local-pods/local-pods.ts';
export { resolveCommand } from './local-process/binary-files.driver.ts';
export { readNodeOptions } from './runc/node-options.driver.ts';
export { SimulatedNetwork, type SimulatedProbeNetwork, simulatedProbeNetwork } from './simulated/simulated-network.ts';
export {
  simulatedRuntimeApiRights,
  simulatedRuntimeOnBus,
  simulatedRuntimeUser,
} from './simulated-routing/routing-rights.ts';
export { RoutingWatch } from './simulated-routing/routing-watch.ts';
export { watchRouting } from './simulated-routing/watch-routing.ts';

/** Runs containers, real or simulated, for the kubelet of its node. */
export const containerRuntimeService: BuiltInService<ContainerRuntimeConfig, ContainerRuntimeSettings> = {
  name: 'container-runtime',
  perNode: true,
  settings: (cluster, { node }) =>
    cluster.runtimeSocket === undefined ? containerRuntimeSettings(cluster, node) : undefined,
  configure: configureContainerRuntime,
  module: serviceModule(async () => (await import('./container-runtime.module.ts')).ContainerRuntimeModule),
  isOfSimulatedNode: ({ driver }) => driver.kind !== 'runc',
  servesRealContainers: ({ driver }) => driver.kind === 'runc',
  deployment: {
    onNode: { rights: 'privileged' },
    tools: [...packetFilterTools, 'runc', 'mount', 'umount', 'unshare', 'fallocate', 'script', 'setfattr'],
  },
  settingNames: { streaming: true, nodeName: true, criSocket: true, driver: true },
};

/** The runtime as it stands in a configuration file. */
export const containerRuntimeProcess: ServiceProcess<ContainerRuntimeSettings, ContainerRuntimeConfig> = {
  service: containerRuntimeService,
  configure: configureContainerRuntime,
};

export type { NamespacesProblem };

/** Why local pods cannot have namespaces on this host; `undefined` if they can. */
export async function namespacesProblem(): Promise<NamespacesProblem | undefined> {
  return (await import('./local-network/namespaces-problem.driver.ts')).namespacesProblem();
}

/** Runs `work` while no process runs in the real containers of these runtime folders. */
export async function whileContainersFrozen<T>(
  runtimes: readonly string[],
  signal: AbortSignal,
  work: () => Promise<T>,
): Promise<T> {
  return (await import('./runc/freeze-containers.driver.ts')).whileFrozen(runtimes, signal, work);
}
