import { type Container, extendedClaimAnnotation, isSidecar, type Pod, type ResourceClaim } from '@orrery/api/objects';
import { resourcesOf } from '../cluster-cache/resources.ts';

type RequestMapping = NonNullable<Pod['status']['extendedResourceClaimStatus']>['requestMappings'][number];

/** The one ResourceClaim for all extended resources of a pod that DeviceClasses serve on a node. */
export interface ExtendedResourceClaim {
  /** Not stored yet: it has no name, and the pod's uid stands in for its own. */
  readonly claim: ResourceClaim;
  /** Which container gets the devices of which request. */
  readonly requestMappings: readonly RequestMapping[];
}

/** What one container requests of one resource. */
interface Demand {
  /** The name of the device request, should the container need its own. */
  readonly name: string;
  readonly count: number;
  readonly containerName: string;
  /** An init container that is no sidecar. */
  readonly isShortLived: boolean;
}

/** `classes`: names of DeviceClasses by resource. `undefined` where no container requests any of these. */
export function planExtendedResourceClaim(
  pod: Pod,
  classes: ReadonlyMap<string, string>,
): ExtendedResourceClaim | undefined {
  const plans = [...classes.keys()].sort().map((resource) => ({ resource, ...shareDevices(demandsOf(pod, resource)) }));
  const requests = plans
    .flatMap(({ resource, owners }) =>
      owners.map(({ name, count }) => ({
        name,
        exactly: { deviceClassName: classes.get(resource) ?? '', allocationMode: 'ExactCount', count },
      })),
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  if (requests.length === 0) return undefined;
  const { namespace, name, uid } = pod.metadata;
  const metadata = {
    namespace,
    name: '',
    uid,
    resourceVersion: '',
    creationTimestamp: '',
    generateName: `${name}-extended-resources-`,
    annotations: { [extendedClaimAnnotation]: 'true' },
    ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid, controller: true }],
  };
  return {
    claim: {
      apiVersion: 'resource.k8s.io/v1',
      kind: 'ResourceClaim',
      metadata,
      spec: { devices: { requests } },
      status: {},
    } as ResourceClaim,
    requestMappings: plans.flatMap(({ resource, uses }) => uses.map((use) => ({ ...use, resourceName: resource }))),
  };
}

export function isExtendedResourceClaim({ metadata }: ResourceClaim): boolean {
  return metadata.annotations?.[extendedClaimAnnotation] === 'true';
}

/** Requests are named as upstream's: by the container's position, and the resource's among its sorted requests. */
function demandsOf({ spec: { initContainers = [], containers } }: Pod, resource: string): Demand[] {
  return [...initContainers, ...containers].flatMap((container: Container, index) => {
    const requests = container.resources?.requests ?? {};
    const count = resourcesOf(requests).extended.get(resource) ?? 0;
    if (count === 0) return [];
    return {
      name: `container-${index}-request-${Object.keys(requests).sort().indexOf(resource)}`,
      count,
      containerName: container.name,
      isShortLived: index < initContainers.length && !isSidecar(container),
    };
  });
}

/**
 * Containers and sidecars get devices of their own. An init container borrows those of containers that start after it. What init containers still lack is
 * one more request, as large as the largest lack: they run one at a time.
 */
function shareDevices(demands: readonly Demand[]) {
  const loans = demands.flatMap((demand, index) => (demand.isShortLived ? borrow(demand, demands.slice(index)) : []));
  const [largest] = loans.filter(({ lack }) => lack > 0).sort((a, b) => b.lack - a.lack);
  const extra = largest ? [{ ...largest.borrower, count: largest.lack }] : [];
  const longLived = demands.filter(({ isShortLived }) => !isShortLived);
  const uses = [
    ...longLived.map(({ containerName, name }) => ({ containerName, requestName: name })),
    ...loans.flatMap(({ borrower: { containerName }, lenders, lack }) =>
      [...lenders, ...(lack > 0 ? extra : [])].map(({ name }) => ({ containerName, requestName: name })),
    ),
  ];
  return { owners: [...longLived, ...extra], uses };
}

function borrow(borrower: Demand, later: readonly Demand[]) {
  const lenders: Demand[] = [];
  let lack = borrower.count;
  for (const other of later) {
    if (other.isShortLived || lack <= 0) continue;
    lenders.push(other);
    lack -= other.count;
  }
  return { borrower, lenders, lack };
}
