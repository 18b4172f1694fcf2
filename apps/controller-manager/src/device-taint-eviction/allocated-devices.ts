import {
  type AllocationResult,
  isReservedForPod,
  type ObjectKey,
  type Pod,
  type ResourceClaim,
  resourceClaimsOfPod,
  type Taint,
} from '@orrery/api/objects';
import type { Lister } from '@orrery/client';
import { type Milliseconds, parseTime } from '@orrery/runtime';
import { toleratedTime } from '../taint-eviction/plan-eviction.ts';

export type GivenDevice = NonNullable<NonNullable<AllocationResult['devices']>['results']>[number];

/** What the NoExecute taints of a device mean for a pod. */
export type EvictionPlan =
  | { readonly kind: 'stay' }
  | { readonly kind: 'evict' }
  /** Tolerated for a while. */
  | { readonly kind: 'evict-in'; readonly delay: Milliseconds };

export function devicesOfPod(pod: Pod, claims: Lister<ResourceClaim>): GivenDevice[] {
  return resourceClaimsOfPod(pod).flatMap((key) => {
    const claim = claims.get(key);
    return claim !== undefined && isReservedForPod(claim, pod) ? devicesOfClaim(claim) : [];
  });
}

export function devicesOfClaim({ status }: ResourceClaim): GivenDevice[] {
  return status.allocation?.devices?.results ?? [];
}

export function podsOfClaim({ metadata, status }: ResourceClaim): ObjectKey[] {
  const { namespace = '' } = metadata;
  return (status.reservedFor ?? []).flatMap(({ resource, name }) => (resource === 'pods' ? [{ namespace, name }] : []));
}

export function planDeviceEviction(
  { tolerations = [] }: GivenDevice,
  taints: readonly Taint[],
  now: Milliseconds,
): EvictionPlan {
  // Unlike a pod's, their order does not count: one without a time wins, and otherwise the shortest.
  const rank = ({ tolerationSeconds }: (typeof tolerations)[number]) => tolerationSeconds ?? -Number.MAX_VALUE;
  const ranked = tolerations.toSorted((a, b) => rank(a) - rank(b));
  const delays = taints.map((taint) => {
    const tolerated = toleratedTime([taint], ranked);
    return tolerated === undefined ? 0 : (parseTime(taint.timeAdded ?? '') ?? now) + tolerated - now;
  });
  const delay = Math.min(...delays);
  if (delay === Number.POSITIVE_INFINITY) return { kind: 'stay' };
  return delay <= 0 ? { kind: 'evict' } : { kind: 'evict-in', delay };
}
