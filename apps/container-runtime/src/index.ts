export type {
  ContainerRuntimeConfig,
  RegistriesConfig,
  RuncDriverConfig,
  SimulatedDriverConfig,
} from './container-runtime.config.ts';
export { containerRuntimeProcess, containerRuntimeService } from './container-runtime.ts';
export {
  type ContainerRuntimeSettings,
  containerRuntimeSettings,
  type SimulatedDriverSettings,
} from './container-runtime-settings.ts';
export * from './image-build/build-image.ts';
export { busyboxFiles, importArchive, NoImageArchiveError, storeArchive } from './image-build/image-archives.driver.ts';
export { SimulatedNetwork, type SimulatedProbeNetwork, simulatedProbeNetwork } from './simulated/simulated-network.ts';
