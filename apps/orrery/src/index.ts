/** These have moved, and stay for programs written against them. */
/** @deprecated Import from `@orrery/certificates`. */
export { CertificateAuthority, createSigningKey } from '@orrery/certificates';
/** @deprecated Import from `@orrery/cluster`. */
export {
  type AnyService,
  apiServerNames,
  beginsWith as subjectBeginsWith,
  busServices,
  type ClusterCertificates,
  type ClusterShape,
  clusterLayout,
  ensureClusterCertificates,
  InProcessLinks,
  kubeconfig,
  launchInProcess,
  type ManifestDocument,
  ManifestError,
  manifestsIn,
  parseManifests,
  planCluster,
  readManifestPath,
  registryEventText,
  type ServicePlan,
  services,
} from '@orrery/cluster';
/** @deprecated Import from `@orrery/deploy`. */
export { machineProgramFiles } from '@orrery/deploy';
