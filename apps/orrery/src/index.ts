/** For `@orrery/testing` and the tools, which assemble clusters as well. */
export { CertificateAuthority, createSigningKey } from '@orrery/certificates';
export { type ClusterCertificates, ensureClusterCertificates } from './certificates/cluster-certificates.ts';
export { clusterLayout } from './cluster-plan/cluster-layout.ts';
export { apiServerNames, type ClusterShape, planCluster, type ServicePlan } from './cluster-plan/cluster-plan.ts';
export type { AnyService } from './cluster-plan/service-plan.ts';
export { registryEventText } from './events/event-text.ts';
export { beginsWith as subjectBeginsWith } from './events/topics.ts';
export { machineProgramFiles } from './example-images/machine-program.driver.ts';
export { kubeconfig } from './kubeconfig/kubeconfig.ts';
export { busServices } from './launcher/bus-services.ts';
export { InProcessLinks, launchInProcess } from './launcher/service-catalog.ts';
export { readManifestPath } from './manifests/manifest-files.driver.ts';
export { type ManifestDocument, ManifestError, manifestsIn, parseManifests } from './manifests/parse-manifests.ts';
export { services } from './services.ts';
