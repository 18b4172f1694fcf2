import { type ApiObject, copyJson, freezeJson, type ResourceInfo, strategyOf } from '@orrery/api';
import type { Host, Task } from '@orrery/runtime';
import type { CachedObject } from '../cache/cached-object.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { FieldTracker } from './field-tracker.ts';
import type { ObjectCreator } from './object-creator.ts';
import type { ObjectStore } from './object-store.ts';
import type { ResourceContext } from './resource-context.ts';
import { strategyContext } from './strategy-context.ts';

type ManagedFields = ApiObject['metadata']['managedFields'];

/** The resources through which users take part in the admission of any kind. */
const admissionResources = [
  ['admissionregistration.k8s.io', 'mutatingwebhookconfigurations'],
  ['admissionregistration.k8s.io', 'validatingwebhookconfigurations'],
  ['admissionregistration.k8s.io', 'mutatingadmissionpolicies'],
  ['admissionregistration.k8s.io', 'validatingadmissionpolicies'],
  ['', 'resourcequotas'],
] as const;

/** By the object's JSON, for all API servers of a process, of which tests have many. As many as the source has objects. */
const knownFields = new WeakMap<ResourceInfo, Map<string, ManagedFields>>();

/**
 * Creates the objects that are constants of the source, such as the default roles: most of what a new cluster writes. They are valid, and no built-in
 * plugin changes them, so they are admitted and validated only where a user's webhook, policy or quota may concern them.
 */
export class BuiltInCreator {
  constructor(
    private readonly creator: ObjectCreator,
    private readonly objects: ObjectStore,
    private readonly fields: FieldTracker,
    private readonly cache: ObjectCache,
    private readonly hasStaticManifests: boolean,
    private readonly host: Host,
  ) {}

  *create(context: ResourceContext, object: ApiObject): Task<CachedObject> {
    if (this.hasUsersAdmission()) return yield* this.creator.create(context, object);
    const { stored, user, cause } = context;
    const { name, namespace = '' } = object.metadata;
    const preparation = strategyContext(this.host, namespace, user);
    const entries = yield* this.managedFieldsOf(context, object);
    if (entries) object.metadata.managedFields = entries.map((entry) => ({ ...entry, time: preparation.now }));
    strategyOf(stored).prepareForCreate(object, preparation);
    return yield* this.objects.create({ stored, namespace, name }, object, { dryRun: false, cause });
  }

  private hasUsersAdmission(): boolean {
    return (
      this.hasStaticManifests ||
      admissionResources.some(([group, resource]) => this.cache.resource(group, resource).size > 0)
    );
  }

  private *managedFieldsOf(context: ResourceContext, object: ApiObject): Task<ManagedFields> {
    const known = knownFields.getOrInsertComputed(context.info, () => new Map());
    const key = JSON.stringify(object);
    if (!known.has(key)) {
      yield* this.fields.track(context, undefined, object);
      known.set(key, freezeJson(copyJson(object.metadata.managedFields)));
    }
    return known.get(key);
  }
}
