import type { ApiObject, LabelSelector, ResourceType } from '@orrery/api/objects';
import type { ApiClient, Informers } from '@orrery/client';
import { type Watch, watch } from '../reconciler/reconciler.ts';
import { adoptersOf, applyClaim, planClaim } from './claim.ts';
import { ClaimableObjects } from './claimable-objects.ts';

/** The objects of one resource that owners of another one keep. Make it before the informers start. */
export class OwnedObjects<T extends ApiObject> {
  private readonly claimable: ClaimableObjects<T>;

  constructor(
    informers: Informers,
    private readonly type: ResourceType<T>,
    private readonly ownerType: ResourceType<ApiObject>,
    /** Is on objects as long as they have such an owner. */
    private readonly finalizer?: string,
  ) {
    this.claimable = new ClaimableObjects(informers, type);
  }

  /** What the owner has, after it has adopted what `selector` finds and nobody controls, and let go what it finds no longer. */
  claim(
    api: ApiClient,
    owner: ApiObject,
    selector: LabelSelector,
    /** Others are neither adopted nor let go. */
    isCandidate: (object: T) => boolean = () => true,
  ): Promise<T[]> {
    const claim = planClaim(owner, selector, this.claimable.around(owner).filter(isCandidate));
    return applyClaim(api, this.type, owner, this.ownerType, claim, this.finalizer);
  }

  /** Whether `claim` would adopt an object. Does not look at those that the owner has. */
  mayAdopt(owner: ApiObject, selector: LabelSelector): boolean {
    return planClaim(owner, selector, this.claimable.freeAround(owner)).adopt.length > 0;
  }
}

/** An entry of `watches`: what nobody controls concerns the owners that may adopt it. */
export function watchAdoptable<T extends ApiObject, O extends ApiObject & { spec: { selector?: unknown } }>(
  type: ResourceType<T>,
  ownerType: ResourceType<O>,
  selectorOf?: (owner: O) => LabelSelector,
): Watch {
  return watch(type, (object, informers) => adoptersOf(object, informers.for(ownerType).lister, selectorOf));
}
