/** A cluster as a whole: its plan, PKI, kubeconfigs and launcher. Used by the command line, `startCluster()` and the deployment tools. */

export type { LocalPodsListing } from '@orrery/container-runtime';
export * from './basics.ts';
export { CertificateKeeper } from './certificates/certificate-keeper.ts';
export {
  type CertificateNames,
  type ClusterCertificates,
  ensureClusterCertificates,
  sharedKeysOf,
  storeSharedKeys,
} from './certificates/cluster-certificates.ts';
export { machineNames } from './certificates/machine-names.driver.ts';
export { builtInNamed, builtInServices, withRestoreTraits } from './cluster-plan/built-in-services.ts';
export {
  type ApiChoices,
  apiServerNames,
  type ClusterShape,
  clusterCidr,
  completeNodes,
  etcdServerNames,
  loadBalancerCidr,
  nameServersOf,
  networkOf,
  nodeAddress,
  planCluster,
  planOnNode,
  type SchedulerChoices,
  seenFrom,
} from './cluster-plan/cluster-plan.ts';
export { apiServerAddresses, machineCount } from './cluster-plan/ha-topology.ts';
export type { AnyService, ServicePlan, UserService } from './cluster-plan/service-plan.ts';
export * from './events.ts';
export { busServices, rightsInMemory } from './launcher/bus-services.ts';
export { BusTap, busObserver, type TappedMessage } from './launcher/bus-tap.ts';
export { ClusterLauncher, type LauncherParts } from './launcher/cluster-launcher.ts';
export { CrashScope } from './launcher/crash-scope.ts';
export { type ExaminedUnit, examineUnits } from './launcher/examine-units.ts';
export { ExternalBroker } from './launcher/external-broker.ts';
export { heapEnvironment, heapVariables } from './launcher/heap-environment.ts';
export { mortalBus } from './launcher/mortal-bus.ts';
export { pauseFor } from './launcher/pause-for.ts';
export type { Predecessor } from './launcher/predecessor.ts';
export { Readiness } from './launcher/readiness.ts';
export { runSharedProcess } from './launcher/run-shared-process.driver.ts';
export { hostInTime, InProcessLinks, launchInProcess, loadCodeOfPlan } from './launcher/service-catalog.ts';
export { askStatus } from './launcher/service-status.ts';
export { startStage } from './launcher/start-stage.ts';
export { startWithRetries } from './launcher/start-with-retries.ts';
export { laggingAfter, withLag } from './launcher/unit-progress.ts';
export { services } from './services.ts';
export { etcdChoice } from './spec-plan/etcd-choice.driver.ts';
export { logChoice } from './spec-plan/log-choice.ts';
export { readSpec, type WrittenSpec, writtenSpec } from './spec-plan/read-spec.driver.ts';
export { shapeOf } from './spec-plan/shape-of.ts';
export { loadUserServices } from './user-services/load-user-services.driver.ts';
