import { type ApiObject, isConflict, keyOf, keyText, type ObjectKey, type ResourceType } from '@orrery/api/objects';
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

/** The first follows the cache, and the others what the API server has just returned. */
const attemptsMax = 3;

/** The objects that one run applies for their owner. */
export class AppliedObjects {
  readonly uids = new Set<string>();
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

  /** Deletes the owner's objects that this run has not applied. Throws instead where an apply has failed: its object is still wanted. Returns their uids. */
  async prune(mayPrune: (uid: string) => boolean = () => true): Promise<string[]> {
    await this.settled();
    const pruned: string[] = [];
    for (const type of this.settings.owns) {
      for (const object of this.informers.for(type).lister.ownedBy(this.owner)) {
        const { uid, resourceVersion } = object.metadata;
        // Another reconciler of the same owner prunes its own.
        if (this.uids.has(uid) || !this.hasApplied(object) || isTerminating(object) || !mayPrune(uid)) continue;
        // It may just have changed hands, or left the selection.
        const preconditions = { uid, resourceVersion };
        await this.api.delete(wholeTypeOf(type), keyOf(object), { preconditions, propagationPolicy: 'Background' });
        pruned.push(uid);
      }
    }
    return pruned;
  }

  /** Waits for the applies that the run has not awaited. Rejects if one has failed. */
  async settled(): Promise<void> {
    await Promise.all(this.requests);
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

  /** The cache may lag or have a selector, so a write succeeds only for the version of the object whose owner was checked. */
  private async write<T extends ApiObject>(
    type: ResourceType<T>,
    declared: ResourceType<ApiObject>,
    key: ObjectKey,
    body: Body,
  ): Promise<T> {
    const informer = this.informers.for(declared);
    let existing = informer.lister.get(key);
    for (let attempt = 1; attempt <= attemptsMax; attempt++) {
      if (existing === undefined) {
        const created = await createByApply(this.api, type, key, body, { fieldManager: this.settings.name });
        if (created !== undefined) return created;
        existing = await this.read(type, key);
        continue;
      }
      if (!this.controls(existing) && !this.mayAdopt(existing)) this.reject(informer, existing);
      const { resourceVersion } = existing.metadata;
      try {
        return await this.takeOver(type, key, body, existing);
      } catch (error) {
        if (!isConflict(error) || attempt === attemptsMax) throw error;
        existing = await this.read(type, key);
        if (existing?.metadata.resourceVersion === resourceVersion) throw error;
      }
    }
    throw new Error(`${resourceName(type)} ${keyText(key)} was not applied, because each attempt met a conflict`);
  }

  /** By a list, which an operator's role always allows. */
  private async read<T extends ApiObject>(type: ResourceType<T>, key: ObjectKey): Promise<T | undefined> {
    const fieldSelector = `metadata.name=${key.name.replace(/[\\,=]/g, '\\$&')}`;
    const { items } = await this.api.list(type, { ...(key.namespace && { namespace: key.namespace }), fieldSelector });
    return items[0];
  }

  private reject(informer: Informer<ApiObject>, existing: ApiObject): never {
    this.onBlocked(informer, existing);
    // Only for its own orphans: somebody else's object would be overwritten, and deleted with the owner.
    const isOrphan = controllerOf(existing) === undefined && this.hasApplied(existing);
    const adoption = isOrphan && !this.settings.adopt ? `, or let @Reconciler take it with adopt: 'orphans'` : '';
    throw new Error(
      `${existing.kind ?? kindFactsOf(informer.type)?.kind} ${keyText(keyOf(existing))} exists and does not belong to this ${this.owner.kind}: delete it, or apply another name${adoption}`,
    );
  }

  /**
   * Applies under the reconciler's name. Former names apply the same first, so that the object changes in one step and loses the fields that are no
   * longer wanted, and give up their fields last. Fails with Conflict if `existing` is out of date.
   */
  private async takeOver<T extends ApiObject>(
    type: ResourceType<T>,
    key: ObjectKey,
    body: Body,
    existing: ApiObject,
  ): Promise<T> {
    const { name, formerNames = [] } = this.settings;
    const applyAs = (fieldManager: string, content: Body) =>
      this.api.patch(type, key, { type: 'apply', body: content, force: true }, { fieldManager });
    const formers = formerNames.filter((former) => former !== name && isAppliedBy(existing, former));
    const [first = name, ...others] = [...formers, name];
    const onlyAt = ({ metadata: { resourceVersion } }: ApiObject) => ({
      ...body,
      metadata: { ...body.metadata, resourceVersion },
    });
    let applied = await applyAs(first, onlyAt(existing));
    for (const manager of others) applied = await applyAs(manager, onlyAt(applied));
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

function isAppliedBy(object: ApiObject, name: string): boolean {
  return (
    object.metadata.managedFields?.some(
      ({ manager, operation, subresource }) => manager === name && operation === 'Apply' && !subresource,
    ) ?? false
  );
}
