import {
  ApiError,
  type ApiObject,
  copyAsSent,
  copyJson,
  encodeObject,
  type FieldError,
  hasSentEmpty,
  invalid,
  isAlreadyExists,
  notFound,
  runInSlices,
  spliceResourceVersion,
  strategyOf,
} from '@orrery/api';
import { awaited, type Host, type Task, type Work } from '@orrery/runtime';
import { type AdmissionChain, attributesOf } from '../admission/admission.ts';
import { withExpressionErrors } from '../admission/policy/expression-validation.ts';
import { CachedObject } from '../cache/cached-object.ts';
import { isReleased } from './deletion.ts';
import { type FieldTracker, isUnchanged } from './field-tracker.ts';
import type { ObjectCreator } from './object-creator.ts';
import { adoptName, adoptNamespace, checkResourceVersion, checkUid, failedPrecondition } from './object-metadata.ts';
import type { Change, ChangeResult, CurrentObject, ObjectStore } from './object-store.ts';
import { dedupOwnerReferences } from './owner-references.ts';
import { patchFormOf } from './patch-request.ts';
import { type ResourceContext, updateOptionsOf, writeOptionsOf } from './resource-context.ts';
import { strategyContext } from './strategy-context.ts';
import { overlayOf } from './subresource-overlay.ts';
import { takeBack, type Undo, type WriteHook } from './write-hook.ts';

/** Makes the wanted object of the current one. Called again when the object has moved meanwhile. */
export type Desired = (current: CurrentObject) => Work<ApiObject>;

/** Makes the object of an apply, managed fields included, from the current one or from nothing. */
export type Applied = (current: CurrentObject | undefined) => Promise<ApiObject>;

/** What the last attempt of an update has done. */
interface UpdateAttempt {
  readonly undo: Undo[];
  readonly keepsOldFrozen: boolean;
  effect?: { object: ApiObject; old: ApiObject };
}

/** Tries of an apply whose object comes and goes meanwhile, before the client is asked to repeat. */
const applyAttemptsMax = 5;

/** Replaces objects: preconditions, admission, strategy, validation, one conditional write. */
export class ObjectUpdater {
  constructor(
    private readonly objects: ObjectStore,
    private readonly creator: ObjectCreator,
    private readonly admission: AdmissionChain,
    private readonly hooks: readonly WriteHook[],
    private readonly fields: FieldTracker,
    private readonly host: Host,
  ) {}

  /** A PUT: the client's object as it is. */
  *replace(context: ResourceContext, object: ApiObject): Task<ChangeResult> {
    adoptNamespace(object, context);
    adoptName(object, context);
    try {
      return yield* this.change(
        context,
        this.tracked(context, () => copyAsSent(object)),
        true,
      );
    } catch (error) {
      if (!(error instanceof MissingObject)) throw error;
      return yield* this.createInstead(context, object, error);
    }
  }

  /** A PATCH. `patched` gives a decoded object, which has no part in common with the current one but for free-form JSON. */
  patch(context: ResourceContext, patched: Desired): Task<ChangeResult> {
    return this.change(context, this.tracked(context, patched), isFrozenSafe(context));
  }

  /** Another change that follows from the current state. */
  *modify(context: ResourceContext, desired: Desired): Task<ChangeResult> {
    return yield* this.change(context, this.tracked(context, desired));
  }

  /** As `modify`, for a change that sets the managed fields itself. */
  modifyTracked(context: ResourceContext, desired: Desired): Task<ChangeResult> {
    return this.change(context, desired);
  }

  /** A server-side apply, which makes the object where there is none. */
  *apply(context: ResourceContext, applied: Applied): Task<ChangeResult> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return yield* this.change(context, applied);
      } catch (error) {
        if (!(error instanceof MissingObject)) throw error;
        if (context.target.subresource !== '') throw error.error;
      }
      try {
        const object = yield* awaited(applied(undefined));
        return { object: yield* this.creator.createTracked(context, object), outcome: 'created' };
      } catch (error) {
        if (!isAlreadyExists(error) || attempt === applyAttemptsMax) throw error;
      }
    }
  }

  /** Notes in the object's managed fields what the change comes to. */
  private tracked(context: ResourceContext, desired: Desired): Desired {
    return (current) => this.track(context, desired, current);
  }

  private *track(context: ResourceContext, desired: Desired, current: CurrentObject): Task<ApiObject> {
    const object = yield* awaited(desired(current));
    yield* awaited(context.notes.yieldIfBusy());
    yield* this.fields.track(context, current.object, object);
    return object;
  }

  private *change(context: ResourceContext, desired: Desired, takesFrozen = false): Task<ChangeResult> {
    const { stored, target } = context;
    const options = { ...writeOptionsOf(context), takesFrozen };
    const attempt: UpdateAttempt = { undo: [], keepsOldFrozen: takesFrozen && isBuiltInStatus(context) };
    const { undo } = attempt;
    const address = { stored, namespace: target.namespace, name: target.name };
    try {
      const result = yield* this.objects.change(address, options, (current) =>
        this.decide(context, desired, current, attempt),
      );
      const { effect } = attempt;
      if (options.dryRun) yield* takeBack(undo);
      if (effect !== undefined && !options.dryRun && result.outcome !== 'unchanged') {
        yield* this.afterwards(context, result, effect);
      }
      return effect !== undefined && result.outcome === 'deleted' ? asRequested(result, effect.object) : result;
    } catch (error) {
      if (error instanceof ApiError) yield* takeBack(undo);
      throw error;
    }
  }

  private *decide(
    context: ResourceContext,
    desired: Desired,
    current: CurrentObject | undefined,
    attempt: UpdateAttempt,
  ): Task<Change> {
    yield* takeBack(attempt.undo);
    if (current === undefined) throw new MissingObject(context);
    yield* awaited(context.notes.yieldIfBusy());
    const object = yield* awaited(desired(current));
    yield* awaited(context.notes.yieldIfBusy());
    checkUid(object, current.object, context);
    const unconditional = strategyOf(context.stored).allowsUnconditionalUpdate;
    checkResourceVersion(object, context, current.revision, unconditional);
    const old = attempt.keepsOldFrozen ? current.object : copyJson(current.object);
    attempt.effect = { object, old };
    return yield* this.prepared(context, object, old, attempt.undo);
  }

  private *prepared(context: ResourceContext, object: ApiObject, old: ApiObject, undo: Undo[]): Task<Change> {
    const { stored, target } = context;
    const options = writeOptionsOf(context);
    const attributes = {
      ...attributesOf(context, options.dryRun),
      operation: 'UPDATE' as const,
      object,
      old,
      options: updateOptionsOf(context),
    };
    yield* awaited(context.notes.yieldIfBusy());
    yield* this.fields.guard(object, () => this.admission.admit(attributes), attributes.warn);
    adoptNamespace(object, context);
    object.metadata.resourceVersion ||= old.metadata.resourceVersion;
    dedupOwnerReferences(object, context.notes, 'afterAdmission');
    const { selfLink } = object.metadata;
    const errors = yield* this.checked(context, object, old, undo);
    // Upstream clears it only in storage.
    if (selfLink && options.dryRun) object.metadata.selfLink = selfLink;
    if (errors.length > 0)
      throw invalid(stored.custom ? { ...stored, kind: object.kind } : stored, object.metadata.name ?? '', errors);
    yield* awaited(context.notes.yieldIfBusy());
    yield* this.admission.validate(attributes);
    if (target.subresource === '') strategyOf(stored).warnings?.(object, old).forEach(attributes.warn);
    if (target.subresource === 'status') strategyOf(stored).statusWarnings?.(object).forEach(attributes.warn);
    yield* awaited(context.notes.yieldIfBusy());
    if (isReleased(stored, object)) return { kind: 'delete' };
    return { kind: 'put', object: isUnchanged(object, old) && !appliesEmptyMetadata(context, object) ? old : object };
  }

  /** What the kind's strategy makes of the update, and finds wrong with it. */
  private *checked(context: ResourceContext, object: ApiObject, old: ApiObject, undo: Undo[]): Task<FieldError[]> {
    const { info, stored, target, notes } = context;
    const strategy = strategyOf(stored);
    const { sliced } = strategy;
    yield* awaited(notes.yieldIfBusy());
    if (target.subresource === 'status') {
      strategy.prepareForStatusUpdate(object, old, strategyContext(this.host, target.namespace));
      if (sliced)
        return yield* runInSlices(
          sliced.validateStatusUpdate(object, old, (text) => notes.warn(text)),
          notes.yieldIfBusy,
        );
      return strategy.validateStatusUpdate(object, old);
    }
    if (overlayOf(stored, target.subresource) !== undefined) {
      const preparation = strategyContext(this.host, target.namespace);
      strategy.prepareForSubresourceUpdate?.(target.subresource, object, old, preparation);
      return strategy.validateSubresourceUpdate?.(target.subresource, object, old) ?? strategy.validate(object);
    }
    strategy.prepareForUpdate(object, old, strategyContext(this.host, target.namespace));
    const { dryRun } = writeOptionsOf(context);
    for (const hook of this.hooks) undo.push(...(yield* awaited(hook.beforeUpdate(stored, object, old, dryRun))));
    yield* awaited(notes.yieldIfBusy());
    if (sliced)
      return yield* runInSlices(
        sliced.validateUpdate(object, old, (text) => notes.warn(text)),
        notes.yieldIfBusy,
      );
    return withExpressionErrors(strategy.validateUpdate(object, old, info), stored, object, old);
  }

  private *afterwards(
    { stored }: ResourceContext,
    result: ChangeResult,
    effect: { object: ApiObject; old: ApiObject },
  ): Task<void> {
    for (const hook of this.hooks) {
      if (result.outcome === 'deleted') yield* awaited(hook.afterDelete?.(stored, effect.old));
      else yield* awaited(hook.afterUpdate?.(stored, effect.object, effect.old));
    }
  }

  /** Some kinds are made by their first update. */
  private *createInstead(context: ResourceContext, object: ApiObject, missing: MissingObject): Task<ChangeResult> {
    if (!strategyOf(context.stored).allowsCreateOnUpdate || context.target.subresource !== '') throw missing.error;
    if (object.metadata.uid) throw failedPrecondition(context, 'UID', object.metadata.uid, '');
    return { object: yield* this.creator.create(context, object), outcome: 'created' };
  }
}

/** Upstream drops a custom resource's `labels: {}` only when it reads it back, so each such apply renews the manager's time. */
function appliesEmptyMetadata(context: ResourceContext, object: ApiObject): boolean {
  const { stored, target } = context;
  if (!stored.custom || target.verb !== 'patch' || target.subresource !== '') return false;
  return patchFormOf(context) === 'apply' && hasSentEmpty(object);
}

/** The most frequent write. It takes everything but status and metadata from the old object, which therefore need not be copied, and compares as identical. */
function isBuiltInStatus({ stored, target }: ResourceContext): boolean {
  return target.subresource === 'status' && stored.custom === undefined && stored.typeName !== '';
}

/** Decoding a built-in kind copies the patched object. A custom resource is pruned in place, and an overlay takes parts of the current object. */
function isFrozenSafe({ stored, target }: ResourceContext): boolean {
  return stored.custom === undefined && stored.typeName !== '' && ['', 'status'].includes(target.subresource);
}

/** An update that lets a deleted object go answers with the object that it asked for, as upstream does, and not with the last stored one. */
function asRequested({ object: { key, revision }, outcome }: ChangeResult, object: ApiObject): ChangeResult {
  const bytes = spliceResourceVersion(encodeObject(object), revision);
  return { object: new CachedObject(key, revision, bytes), outcome };
}

/** The object does not exist; says so as an error of the API, once it is certain. */
export class MissingObject extends ApiError {
  readonly error: ApiError;
  constructor(context: ResourceContext) {
    const error = notFound(context.info, context.target.name);
    super(error.status);
    this.error = error;
  }
}
