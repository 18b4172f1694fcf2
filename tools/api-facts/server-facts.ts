/** What kube-apiserver knows about its resources and the Go types do not say. Compare with `api/discovery` in upstream's repository. */

/** By priority, as discovery lists them. */
export const groups: readonly string[] = [
  '',
  'apiregistration.k8s.io',
  'apps',
  'events.k8s.io',
  'authentication.k8s.io',
  'authorization.k8s.io',
  'autoscaling',
  'batch',
  'certificates.k8s.io',
  'networking.k8s.io',
  'policy',
  'rbac.authorization.k8s.io',
  'storage.k8s.io',
  'admissionregistration.k8s.io',
  'apiextensions.k8s.io',
  'scheduling.k8s.io',
  'coordination.k8s.io',
  'node.k8s.io',
  'discovery.k8s.io',
  'resource.k8s.io',
  'flowcontrol.apiserver.k8s.io',
  'internal.apiserver.k8s.io',
  'storagemigration.k8s.io',
];

/** Prefixes of Go names, after `k8s.io/api/`, that get no resource. */
export const leftOut: readonly string[] = [
  // Not served by upstream, though no marker says so.
  'imagepolicy/',
  'node/v1alpha1.',
  'rbac/v1alpha1.',
  // Off by default upstream, and not implemented here.
  'authorization/v1alpha1.',
  'certificates/v1alpha1.PodCertificateRequest',
  'lifecycle/v1alpha1.',
  'resource/v1alpha3.DeviceClass',
  'resource/v1alpha3.ResourceClaim',
  'resource/v1alpha3.ResourceSlice',
  'scheduling/v1alpha1.',
  'scheduling/v1alpha3.',
  'scheduling/v1beta1.',
  'storage/v1alpha1.',
  'storagemigration/v1alpha1.',
];

export interface Subresource {
  readonly name: string;
  /** With `group/version/` where another group defines it. */
  readonly kind: string;
  readonly verbs: readonly string[];
}

export interface ServerFact {
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
  /** Where they are not those of the generated client. */
  readonly verbs?: readonly string[];
  /** Besides `status`. */
  readonly subresources?: readonly Subresource[];
  /** The feature gate without which the resource is not served. */
  readonly gate?: string;
}

export const allVerbs = ['create', 'delete', 'deletecollection', 'get', 'list', 'patch', 'update', 'watch'];
export const partVerbs = ['get', 'patch', 'update'];

const all = ['all'];
const extension = { categories: ['api-extensions'] };
const scale = { name: 'scale', kind: 'autoscaling/v1/Scale', verbs: partVerbs };
const proxy = (kind: string): Subresource => ({ name: 'proxy', kind, verbs: ['create', 'delete', ...partVerbs] });

export const serverFactsByKind: Readonly<Record<string, ServerFact>> = {
  APIService: extension,
  Binding: { verbs: ['create'] },
  CertificateSigningRequest: {
    shortNames: ['csr'],
    subresources: [{ name: 'approval', kind: 'CertificateSigningRequest', verbs: partVerbs }],
  },
  ClusterTrustBundle: { gate: 'ClusterTrustBundle' },
  ComponentStatus: { shortNames: ['cs'], verbs: ['get', 'list'] },
  ConfigMap: { shortNames: ['cm'] },
  CronJob: { shortNames: ['cj'], categories: all },
  CustomResourceDefinition: { shortNames: ['crd', 'crds'], ...extension },
  DaemonSet: { shortNames: ['ds'], categories: all },
  Deployment: { shortNames: ['deploy'], categories: all, subresources: [scale] },
  Endpoints: { shortNames: ['ep'] },
  Event: { shortNames: ['ev'] },
  HorizontalPodAutoscaler: { shortNames: ['hpa'], categories: all },
  IPAddress: { shortNames: ['ip'] },
  Ingress: { shortNames: ['ing'] },
  Job: { categories: all },
  LimitRange: { shortNames: ['limits'] },
  MutatingAdmissionPolicy: extension,
  MutatingAdmissionPolicyBinding: extension,
  MutatingWebhookConfiguration: extension,
  Namespace: {
    shortNames: ['ns'],
    verbs: allVerbs.filter((verb) => verb !== 'deletecollection'),
    subresources: [{ name: 'finalize', kind: 'Namespace', verbs: ['update'] }],
  },
  NetworkPolicy: { shortNames: ['netpol'] },
  Node: { shortNames: ['no'], subresources: [proxy('NodeProxyOptions')] },
  PersistentVolume: { shortNames: ['pv'] },
  PersistentVolumeClaim: { shortNames: ['pvc'] },
  Pod: {
    shortNames: ['po'],
    categories: all,
    subresources: [
      { name: 'attach', kind: 'PodAttachOptions', verbs: ['create', 'get'] },
      { name: 'binding', kind: 'Binding', verbs: ['create'] },
      { name: 'ephemeralcontainers', kind: 'Pod', verbs: partVerbs },
      { name: 'eviction', kind: 'policy/v1/Eviction', verbs: ['create'] },
      { name: 'exec', kind: 'PodExecOptions', verbs: ['create', 'get'] },
      { name: 'log', kind: 'Pod', verbs: ['get'] },
      { name: 'portforward', kind: 'PodPortForwardOptions', verbs: ['create', 'get'] },
      proxy('PodProxyOptions'),
      { name: 'resize', kind: 'Pod', verbs: partVerbs },
    ],
  },
  PodCertificateRequest: { gate: 'PodCertificateRequest' },
  PodDisruptionBudget: { shortNames: ['pdb'] },
  PodGroup: { gate: 'GenericWorkload' },
  PriorityClass: { shortNames: ['pc'] },
  ReplicaSet: { shortNames: ['rs'], categories: all, subresources: [scale] },
  ReplicationController: { shortNames: ['rc'], categories: all, subresources: [scale] },
  ResourceQuota: { shortNames: ['quota'] },
  Service: { shortNames: ['svc'], categories: all, subresources: [proxy('ServiceProxyOptions')] },
  ServiceAccount: {
    shortNames: ['sa'],
    subresources: [{ name: 'token', kind: 'authentication.k8s.io/v1/TokenRequest', verbs: ['create'] }],
  },
  StatefulSet: { shortNames: ['sts'], categories: all, subresources: [scale] },
  StorageClass: { shortNames: ['sc'] },
  StorageVersionMigration: { gate: 'StorageVersionMigrator' },
  ValidatingAdmissionPolicy: extension,
  ValidatingAdmissionPolicyBinding: extension,
  ValidatingWebhookConfiguration: extension,
  VolumeAttributesClass: { shortNames: ['vac'] },
  Workload: { gate: 'GenericWorkload' },
};
