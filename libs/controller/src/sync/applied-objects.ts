import { type ApiObject, keyOf, keyText, type ObjectKey, type ResourceType } from '@orrery/api/objects';
import {
  type ApiClient,
  controllerOf,
  controllerReference,
  type Informers,
  isTerminating,
  kindFactsOf,
  resourceName,
} from '@orrery/client';
import { DeclarationError } from '../reconciler/declaration-error.ts';
import type { ReconcilerSettings } from '../reconciler/reconciler.ts';
import type { Desired } from '../reconciler/sync-context.ts';

/** The objects that one run applies for their owner. */
export class AppliedObjects {
  private readonly uids = new Set<string>();
  private readonly requests: Promise<unknown>[] = [];

  constructor(
    private readonly owner: ApiObject,
    private readonly settings: ReconcilerSettings,
    private readonly informers: Informers,
    private readonly api: ApiClient,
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
        const { uid, managedFields } = object.metadata;
        // Another reconciler of the same owner prunes its own.
        const isOurs = managedFields?.some(({ manager }) => manager === this.settings.name);
        if (!isOurs || this.uids.has(uid) || isTerminating(object)) continue;
        await this.api.delete(type, keyOf(object), { preconditions: { uid }, propagationPolicy: 'Background' });
      }
    }
  }

  private async send<T extends ApiObject>(type: ResourceType<T>, desired: Desired<T>): Promise<T> {
    const declared = this.settings.owns.find((owned) => resourceName(owned) === resourceName(type));
    if (declared === undefined) {
      throw new DeclarationError(`${resourceName(type)} cannot be applied: add their kind to "owns" of @Reconciler`);
    }
    const key = this.keyFor(type, desired);
    const existing = this.informers.for(declared).lister.get(key);
    if (existing !== undefined && !this.controls(existing)) {
      throw new Error(
        `${existing.kind} ${keyText(key)} exists and does not belong to this ${this.owner.kind}: delete it, or apply another name`,
      );
    }
    const ownerReferences = [controllerReference(this.owner), ...(desired.metadata?.ownerReferences ?? [])];
    const body = { ...desired, metadata: { ...desired.metadata, ownerReferences } };
    const applied = await this.api.patch(
      type,
      key,
      { type: 'apply', body, force: true },
      { fieldManager: this.settings.name },
    );
    this.uids.add(applied.metadata.uid);
    return applied;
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
