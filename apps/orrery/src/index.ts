/** What the image build needs of the command line; the rest has moved and stays for programs written against it. */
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
export { machineProgramFiles } from './example-images/machine-program.driver.ts';
