import { type ApiObject, ResourceTable, type ResourceType } from '@orrery/api/objects';

/** Written all the time, or by the cluster for itself. */
const housekeeping = new Set([
  '/events',
  '/nodes',
  '/persistentvolumes',
  'apiextensions.k8s.io/customresourcedefinitions',
  'apiregistration.k8s.io/apiservices',
  'apps/controllerrevisions',
  'coordination.k8s.io/leases',
  'events.k8s.io/events',
  'flowcontrol.apiserver.k8s.io/flowschemas',
  'flowcontrol.apiserver.k8s.io/prioritylevelconfigurations',
  'networking.k8s.io/ipaddresses',
  'storage.k8s.io/csinodes',
  'storage.k8s.io/csistoragecapacities',
]);
const ownedByCluster = ['ReplicaSet apps/v1 Deployment', 'EndpointSlice v1 Service', 'Job batch/v1 CronJob'];
/** An add-on creates them when they are first needed, and keeps them. */
const onFirstUse = ['IngressClass orrery', 'GatewayClass orrery'];
const perCluster = ['kube-root-ca.crt', 'extension-apiserver-authentication', 'kubernetes'];

export function isHousekeeping({ group, resource }: { readonly group: string; readonly resource: string }): boolean {
  return housekeeping.has(`${group}/${resource}`);
}

export function isCustom({ group, version, resource }: ResourceType<ApiObject>): boolean {
  return ResourceTable.ofAnyVersion().find(group, version, resource) === undefined;
}

/** A Lease, or the ConfigMap or Endpoints with which older clients elect a leader. */
export function isLeaderLock({ kind, metadata }: ApiObject): boolean {
  return kind === 'Lease' || metadata.annotations?.['control-plane.alpha.kubernetes.io/leader'] !== undefined;
}

/** False for what depends on the path that a cluster has taken, and not on where it has arrived. */
export function isCompared(object: ApiObject): boolean {
  const { name, labels = {}, ownerReferences: [owner] = [] } = object.metadata;
  const isOfCronJob = owner?.kind === 'Job' && /-\d{8}$/.test(owner.name);
  return !(
    isLeaderLock(object) ||
    isOfCronJob ||
    onFirstUse.includes(`${object.kind} ${name}`) ||
    perCluster.includes(name) ||
    ownedByCluster.includes(`${object.kind} ${owner?.apiVersion} ${owner?.kind}`) ||
    'kubernetes.io/bootstrapping' in labels ||
    'endpoints.kubernetes.io/managed-by' in labels
  );
}
