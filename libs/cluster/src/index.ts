/** A cluster as a whole: its plan, PKI, kubeconfigs and launcher. Used by the command line, `startCluster()` and the deployment tools. */
export { CertificateKeeper } from './certificates/certificate-keeper.ts';
export {
  type CertificateNames,
  type ClusterCertificates,
  ensureClusterCertificates,
} from './certificates/cluster-certificates.ts';
export { machineNames } from './certificates/machine-names.driver.ts';
export { type ClusterLayout, clusterLayout, layoutIn, machineCniFolder } from './cluster-plan/cluster-layout.ts';
export {
  type ApiChoices,
  apiServerNames,
  type ClusterShape,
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
export { machineIp, machineIpv6, nodeCidr, nodeCidrIpv6, nodeNames } from './cluster-plan/node-hosts.ts';
export type { AnyService, ServicePlan } from './cluster-plan/service-plan.ts';
export { UsageError } from './cluster-plan/usage-error.ts';
export { type DecodedEvent, eventText, registryEventText } from './events/event-text.ts';
export { beginsWith, topicOf, topics } from './events/topics.ts';
export { kubeconfig } from './kubeconfig/kubeconfig.ts';
export { busServices } from './launcher/bus-services.ts';
export type { BusTap, TappedMessage } from './launcher/bus-tap.ts';
export { ClusterLauncher, clusterName, type LauncherParts } from './launcher/cluster-launcher.ts';
export { CrashScope } from './launcher/crash-scope.ts';
export type { Predecessor } from './launcher/predecessor.ts';
export { Readiness } from './launcher/readiness.ts';
export { InProcessLinks, launchInProcess } from './launcher/service-catalog.ts';
export { CannotKillError, type Unit, type UnitStatus } from './launcher/unit.ts';
export { readManifestPath } from './manifests/manifest-files.driver.ts';
export { type ManifestDocument, ManifestError, manifestsIn, parseManifests } from './manifests/parse-manifests.ts';
export {
  endWithParent,
  onProcessEnd,
  type ProcessFacts,
  processFacts,
  terminateSelf,
} from './process-records/process-facts.driver.ts';
export { ProcessRecords } from './process-records/process-records.driver.ts';
export { services } from './services.ts';
