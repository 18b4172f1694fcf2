import type { Pod, PodResourceClaim, ResourceClaim } from '../generated/kinds.ts';
import type { ObjectKey } from '../resource/resource-type.ts';

/** Keeps a claim for devices while it has any. */
export const deviceProtection = 'resource.kubernetes.io/delete-protection';
/** Marks the claim that the scheduler creates for a pod's extended resources. */
export const extendedClaimAnnotation = 'resource.kubernetes.io/extended-resource-claim';
/** Every DeviceClass serves the extended resource of this prefix and its own name. */
export const deviceClassResourcePrefix = 'deviceclass.resource.kubernetes.io/';

/** Name of the claim behind an entry of `spec.resourceClaims`; empty where none is needed, `undefined` where it has not been made yet. */
export function resourceClaimName(pod: Pod, { name, resourceClaimName: given }: PodResourceClaim): string | undefined {
  if (given !== undefined) return given;
  const made = pod.status.resourceClaimStatuses?.find((status) => status.name === name);
  return made && (made.resourceClaimName ?? '');
}

/** Keys of all claims for devices that a pod uses, those included that the scheduler has made for its extended resources. */
export function resourceClaimsOfPod(pod: Pod): ObjectKey[] {
  const { namespace = '' } = pod.metadata;
  const names = (pod.spec.resourceClaims ?? []).map((claim) => resourceClaimName(pod, claim));
  return [...names, pod.status.extendedResourceClaimStatus?.resourceClaimName].flatMap((name) =>
    name ? [{ namespace, name }] : [],
  );
}

/** Whether the pod may use the devices of the claim. */
export function isReservedForPod({ status }: ResourceClaim, { metadata }: Pod): boolean {
  return status.reservedFor?.some(({ uid }) => uid === metadata.uid) === true;
}
