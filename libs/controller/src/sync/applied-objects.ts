import { type ApiObject, keyOf, keyText, type ObjectKey, type ResourceType } from '@orrery/api/objects';
import {
  type ApiClient,
  controllerOf,
  controllerReference,
  createByApply,
  hasSelector,
  type Informer,
  type Informers,
  isTerminating,
  kindFactsOf,
  resourceName,
  wholeTypeOf,
} from '@orrery/client';
import { DeclarationError } from '../reconciler/declaration-error.ts';
import type { ReconcilerSettings } from '../reconciler/reconciler.ts';
import type { Desired } from '../reconciler/sync-context.ts';
import { selectionLabels } from './selection-labels.ts';

type Body = { readonly metadata: object };

/** The objects that one run applies for their owner. */
export class AppliedObjects {
  private readonly uids = new Set<string>();
  private readonly requests: Promise<unknown>[] = [];

  constructor(
    private readonly owner: ApiObject,
    private readonly settings: ReconcilerSettings,
    private readonly informers: Informers,
    private readonly api: ApiClient,
    /** Called with an object that has a child's name, and cannot be taken. */
    private readonly onBlocked: (informer: Informer<ApiObject>, blocker: ApiObject) => void,
  ) {}

  apply<T extends ApiObject>(type: ResourceType<T>, desired: Desired<T>): Promise<T> {
    const request = this.send(type, desired);
    this.requests.push(request);
    return request;
  }

  /** Deletes the owner's objects that this run has not applied. Throws instead where an apply has failed: its object is still wanted. */
  async prune(): Promise<void> {
    await Promise.all(this.requests);
    for (const type of this.settings.owns) {
      for (const object of this.informers.for(type).lister.ownedBy(this.owner)) {
        const { uid, resourceVersion } = object.metadata;
        // Another reconciler of the same owner prunes its own.
        if (this.uids.has(uid) || !this.hasApplied(object) || isTerminating(object)) continue;
        // It may just have left the selection.
        const preconditions = hasSelector(type) ? { uid, resourceVersion } : { uid };
        await this.api.delete(wholeTypeOf(type), keyOf(object), { preconditions, propagationPolicy: 'Background' });
      }
    }
  }

  private async send<T extends ApiObject>(type: ResourceType<T>, desired: Desired<T>): Promise<T> {
    const declared =
      this.settings.owns.find((owned) => owned === type) ??
      this.settings.owns.find((owned) => resourceName(owned) === resourceName(type));
    if (declared === undefined) {
      throw new DeclarationError(`${resourceName(type)} cannot be applied: add their kind to "owns" of @Reconciler`);
    }
    const key = this.keyFor(type, desired);
    const ownerReferences = [controllerReference(this.owner), ...(desired.metadata?.ownerReferences ?? [])];
    const labels = selectionLabels(declared, desired.metadata?.labels);
    const body = { ...desired, metadata: { ...desired.metadata, ownerReferences, ...(labels && { labels }) } };
    const applied = await this.write(wholeTypeOf(type), declared, key, body);
    this.uids.add(applied.metadata.uid);
    if (hasSelector(declared) && this.informers.for(declared).receiverOf?.(applied) === undefined) {
      throw new DeclarationError(
        `${applied.kind} ${keyText(key)} was applied, but does not match the selectors in "owns", so it is neither watched nor pruned`,
      );
    }
    return applied;
  }

  private async write<T extends ApiObject>(
    type: ResourceType<T>,
    declared: ResourceType<ApiObject>,
    key: ObjectKey,
    body: Body,
  ): Promise<T> {
    const informer = this.informers.for(declared);
    let existing = informer.lister.get(key);
    if (existing === undefined && hasSelector(declared)) {
      // Somebody else's object of that name would not be in the cache.
      const created = await createByApply(this.api, type, key, body, { fieldManager: this.settings.name });
      if (created !== undefined) return created;
      existing = await this.api.get(type, key);
    }
    if (existing === undefined || this.controls(existing)) return this.takeOver(type, key, body, existing);
    if (this.mayAdopt(existing)) return this.takeOver(type, key, body, existing, existing.metadata.resourceVersion);
    this.onBlocked(informer, existing);
    // Only for its own orphans: somebody else's object would be overwritten, and deleted with the owner.
    const isOrphan = controllerOf(existing) === undefined && this.hasApplied(existing);
    const adoption = isOrphan && !this.settings.adopt ? `, or let @Reconciler take it with adopt: 'orphans'` : '';
    throw new Error(
      `${existing.kind} ${keyText(key)} exists and does not belong to this ${this.owner.kind}: delete it, or apply another name${adoption}`,
    );
  }

  /**
   * Applies under the reconciler's name. Former names apply the same first, so that the object changes in one step and loses the fields that are no
   * longer wanted, and give up their fields last. `resourceVersion` is a precondition.
   */
  private async takeOver<T extends ApiObject>(
    type: ResourceType<T>,
    key: ObjectKey,
    body: Body,
    existing: ApiObject | undefined,
    resourceVersion?: string,
  ): Promise<T> {
    const { name, formerNames = [] } = this.settings;
    const applyAs = (fieldManager: string, content: Body) =>
      this.api.patch(type, key, { type: 'apply', body: content, force: true }, { fieldManager });
    const formers = formerNames.filter((former) => former !== name && isAppliedBy(existing, former));
    const [first = name, ...others] = [...formers, name];
    let applied = await applyAs(
      first,
      resourceVersion ? { ...body, metadata: { ...body.metadata, resourceVersion } } : body,
    );
    for (const manager of others) applied = await applyAs(manager, body);
    // The uid keeps this from creating an empty object.
    for (const former of formers) applied = await applyAs(former, { metadata: { uid: applied.metadata.uid } });
    return applied;
  }

  private mayAdopt(object: ApiObject): boolean {
    const { adopt } = this.settings;
    if (adopt === undefined || controllerOf(object) !== undefined || isTerminating(object)) return false;
    return adopt === 'any' || this.hasApplied(object);
  }

  private hasApplied(object: ApiObject): boolean {
    const { name, formerNames = [] } = this.settings;
    const hasFields = object.metadata.managedFields?.some(({ manager }) => manager === name) ?? false;
    return hasFields || formerNames.some((former) => isAppliedBy(object, former));
  }

  private keyFor<T extends ApiObject>(type: ResourceType<T>, { metadata }: Desired<T>): ObjectKey {
    const home = keyOf(this.owner);
    const namespaced = kindFactsOf(type)?.namespaced;
    const namespace = namespaced === false ? '' : (metadata?.namespace ?? home.namespace);
    if (namespaced === true && namespace === '') {
      throw new DeclarationError(
        `${resourceName(type)} need metadata.namespace, because a ${this.owner.kind} has none`,
      );
    }
    if (home.namespace !== '' && namespace !== home.namespace) {
      throw new DeclarationError(
        `a ${this.owner.kind} cannot own ${resourceName(type)} outside of its namespace: write them with "api", and delete them in "finalize"`,
      );
    }
    return { namespace, name: metadata?.name ?? home.name };
  }

  /** By name, not by uid: an owner that was made anew takes over what garbage collection has not reached yet. */
  private controls(object: ApiObject): boolean {
    const controller = controllerOf(object);
    return controller?.kind === this.owner.kind && controller.name === this.owner.metadata.name;
  }
}

function isAppliedBy(object: ApiObject | undefined, name: string): boolean {
  return (
    object?.metadata.managedFields?.some(
      ({ manager, operation, subresource }) => manager === name && operation === 'Apply' && !subresource,
    ) ?? false
  );
}
