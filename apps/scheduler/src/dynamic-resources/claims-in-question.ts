import {
  type AllocationResult,
  isReservedForPod,
  keyOf,
  keyText,
  matchesAnyTerm,
  type Node,
  type Pod,
  ResourceClaim,
  resourceClaimName,
} from '@orrery/api/objects';
import { type Informers, isControlledBy, type Lister } from '@orrery/client';
import { sharedByProfiles } from '../framework/shared-state.ts';
import { DeviceUsage } from './device-usage.ts';
import { isExtendedResourceClaim } from './extended-resource-claim.ts';

/** Claims for devices as the cluster has them, and as they will be once the pods before have theirs. */
export class ClaimsInQuestion {
  readonly usage = new DeviceUsage();
  private readonly claims: Lister<ResourceClaim>;
  /** Chosen, and not in the cache yet; by the uid of the claim. */
  private readonly pending = new Map<string, AllocationResult>();

  constructor(informers: Informers) {
    const informer = informers.for(ResourceClaim);
    this.claims = informer.lister;
    informer.onChange(({ previous, current }) => {
      const uid = (current ?? previous)?.metadata.uid ?? '';
      if (previous !== undefined && previous.metadata.uid !== uid) this.usage.set(previous.metadata.uid, undefined);
      // Pods that have waited for this are woken by the same change, after us.
      if (current?.status.allocation !== undefined) this.pending.delete(uid);
      this.usage.set(uid, current?.status.allocation ?? this.pending.get(uid));
    });
  }

  /** The claims of a pod, or why they keep it from running anywhere. */
  of(pod: Pod): ResourceClaim[] | string {
    const found: ResourceClaim[] = [];
    for (const entry of pod.spec.resourceClaims ?? []) {
      const name = resourceClaimName(pod, entry);
      if (name === undefined) return `pod "${keyText(keyOf(pod))}": ResourceClaim not created yet`;
      if (name === '') continue;
      const claim = this.claims.get({ namespace: pod.metadata.namespace ?? '', name });
      if (claim === undefined) return `resourceclaim.resource.k8s.io "${name}" not found`;
      if (claim.metadata.deletionTimestamp !== undefined) return `resourceclaim "${name}" is being deleted`;
      const isOurs = entry.resourceClaimTemplateName === undefined || isControlledBy(claim, pod);
      const [ofClaim, ofPod] = [keyText(keyOf(claim)), keyText(keyOf(pod))];
      if (!isOurs) return `ResourceClaim ${ofClaim} was not created for Pod ${ofPod} (Pod is not owner)`;
      if (this.pending.has(claim.metadata.uid)) {
        return `resource claim ${ofClaim} is in the process of being allocated`;
      }
      found.push(claim);
    }
    return found;
  }

  /** The claim for the extended resources of a pod without a node: an earlier attempt has created it and then failed. */
  leftOver(pod: Pod): ResourceClaim | undefined {
    return this.claims.ownedBy(pod).find(isExtendedResourceClaim);
  }

  hold({ metadata }: ResourceClaim, allocation: AllocationResult): void {
    this.pending.set(metadata.uid, allocation);
    this.usage.set(metadata.uid, allocation);
  }

  /** From now on the cache tells what the claim has. */
  letGo({ metadata }: ResourceClaim): void {
    this.pending.delete(metadata.uid);
    const known = this.claims.get(keyOf({ metadata } as ResourceClaim));
    this.usage.set(metadata.uid, known?.metadata.uid === metadata.uid ? known.status.allocation : undefined);
  }
}

/** Whether the devices that the claim has can be used on the node. */
export function isUsableOn({ status }: ResourceClaim, node: Node): boolean {
  const selector = status.allocation?.nodeSelector;
  return selector === undefined || matchesAnyTerm(selector.nodeSelectorTerms, node);
}

/** No other pod uses the devices of the claim. */
export function isIdle(claim: ResourceClaim, pod: Pod): boolean {
  const { reservedFor = [] } = claim.status;
  return reservedFor.length === 0 || (reservedFor.length === 1 && isReservedForPod(claim, pod));
}

export const claimsInQuestion = sharedByProfiles((informers) => new ClaimsInQuestion(informers));
