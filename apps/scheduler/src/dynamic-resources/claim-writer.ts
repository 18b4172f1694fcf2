import {
  type AllocationResult,
  deviceProtection,
  isConflict,
  isReservedForPod,
  type KubernetesRelease,
  keptFields,
  keyOf,
  keyText,
  Pod,
  ResourceClaim,
} from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { type Clock, formatTime } from '@orrery/runtime';
import { schedulingFor } from '../framework/scheduling-cause.ts';
import { isIdle } from './claims-in-question.ts';
import type { ExtendedResourceClaim } from './extended-resource-claim.ts';

const attemptsMax = 5;

/** Writes into claims which devices they have, and which pods may use them. */
export class ClaimWriter {
  constructor(
    private readonly api: ApiClient,
    private readonly clock: Clock,
    private readonly release: KubernetesRelease,
  ) {}

  /** `allocation`: left out where the claim has its devices already. */
  async reserve(claim: ResourceClaim, pod: Pod, allocation?: AllocationResult): Promise<ResourceClaim> {
    for (let attempt = 1, current = claim; ; attempt += 1) {
      try {
        return await this.write(current, pod, allocation);
      } catch (error) {
        if (!isConflict(error) || attempt === attemptsMax) throw error;
        const key = keyOf(claim);
        const newest = await this.api.get(ResourceClaim, key);
        if (newest?.metadata.uid !== claim.metadata.uid) throw new ClaimGoneError(claim, 'deleted');
        current = newest;
      }
    }
  }

  /** Takes the devices away unless another pod uses them: the claim may find others where this one can run. */
  async deallocate(claim: ResourceClaim, pod: Pod): Promise<void> {
    const newest = await this.api.get(ResourceClaim, keyOf(claim));
    if (newest?.metadata.uid !== claim.metadata.uid || !isIdle(newest, pod)) return;
    const { allocation: _, reservedFor: __, devices: ___, ...status } = newest.status;
    await schedulingFor(this.api, pod).updateStatus(ResourceClaim, { ...newest, status });
  }

  /** Stores the claim for a pod's extended resources, without devices yet. */
  create({ claim: { metadata, spec } }: ExtendedResourceClaim, pod: Pod): Promise<ResourceClaim> {
    const { namespace, generateName, annotations, ownerReferences } = metadata;
    const given = { namespace, generateName, annotations, ownerReferences };
    return schedulingFor(this.api, pod).create(ResourceClaim, {
      metadata: { ...given, finalizers: [deviceProtection] },
      spec,
    });
  }

  /** The kubelet learns of that claim from the pod's status. */
  async announce(pod: Pod, status: Pod['status']['extendedResourceClaimStatus'] | null): Promise<void> {
    const body = { metadata: { uid: pod.metadata.uid }, status: { extendedResourceClaimStatus: status } };
    await schedulingFor(this.api, pod).patch(Pod, keyOf(pod), { type: 'merge', body }, { subresource: 'status' });
  }

  /** Undoes `announce` and `create`. The claim goes last: while it exists, the pod is not bound. */
  async discard(claim: ResourceClaim, pod: Pod): Promise<void> {
    const { uid, resourceVersion, finalizers = [] } = claim.metadata;
    const newest = await this.api.get(Pod, keyOf(pod));
    // A binding whose response was lost may have succeeded.
    if (newest?.metadata.uid !== pod.metadata.uid || newest.spec.nodeName) return;
    await this.announce(pod, null);
    const metadata = { resourceVersion, finalizers: finalizers.filter((one) => one !== deviceProtection) };
    await schedulingFor(this.api, pod).patch(ResourceClaim, keyOf(claim), { type: 'merge', body: { metadata } });
    if (!claim.metadata.deletionTimestamp)
      await schedulingFor(this.api, pod).delete(ResourceClaim, keyOf(claim), { preconditions: { uid } });
  }

  private async write(claim: ResourceClaim, pod: Pod, allocation?: AllocationResult): Promise<ResourceClaim> {
    const { metadata, status } = claim;
    if (metadata.deletionTimestamp !== undefined) throw new ClaimGoneError(claim, 'deleted');
    if (allocation !== undefined && status.allocation !== undefined)
      throw new ClaimGoneError(claim, 'allocated elsewhere');
    if (allocation === undefined && status.allocation === undefined) {
      throw new ClaimGoneError(claim, 'deallocated elsewhere');
    }
    if (isReservedForPod(claim, pod)) return claim;
    const guarded = allocation === undefined ? claim : await this.protect(claim, pod);
    const { name, uid } = pod.metadata;
    return schedulingFor(this.api, pod).updateStatus(ResourceClaim, {
      ...guarded,
      status: {
        ...status,
        allocation: allocation
          ? keptFields(this.release, 'api.resource.v1.AllocationResult', {
              ...allocation,
              allocationTimestamp: formatTime(this.clock.now()),
            })
          : status.allocation,
        reservedFor: [...(status.reservedFor ?? []), { resource: 'pods', name, uid }],
      },
    });
  }

  private async protect(claim: ResourceClaim, pod: Pod): Promise<ResourceClaim> {
    const { finalizers = [] } = claim.metadata;
    if (finalizers.includes(deviceProtection)) return claim;
    const metadata = { ...claim.metadata, finalizers: [...finalizers, deviceProtection] };
    return schedulingFor(this.api, pod).update(ResourceClaim, { ...claim, metadata });
  }
}

/** Somebody else was faster: the pod is tried again. */
export class ClaimGoneError extends Error {
  override readonly name = 'ClaimGoneError';
  constructor(claim: ResourceClaim, what: string) {
    super(`claim ${keyText(keyOf(claim))} got ${what} in the meantime`);
  }
}
