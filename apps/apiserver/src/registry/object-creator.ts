import {
  ApiError,
  type ApiObject,
  copyJson,
  forbidden,
  invalid,
  isAlreadyExists,
  resourceVersionOnCreate,
  runInSlices,
  serverTimeout,
  strategyOf,
} from '@orrery/api';
import { awaited, type Host, type Task } from '@orrery/runtime';
import { type AdmissionChain, attributesOf } from '../admission/admission.ts';
import { withExpressionErrors } from '../admission/policy/expression-validation.ts';
import type { CachedObject } from '../cache/cached-object.ts';
import type { FieldTracker } from './field-tracker.ts';
import { adoptNamespace, dropSystemFields, keptSystemFields, revisionOf } from './object-metadata.ts';
import type { ObjectStore } from './object-store.ts';
import { dedupOwnerReferences } from './owner-references.ts';
import { createOptionsOf, type ResourceContext, writeOptionsOf } from './resource-context.ts';
import { strategyContext } from './strategy-context.ts';
import { takeBack, type Undo, type WriteHook } from './write-hook.ts';

/** Tries of a generated name before the client is asked to repeat. */
const generateNameAttemptsMax = 8;

/** Creates objects: metadata, admission, strategy, validation, one conditional write. */
export class ObjectCreator {
  constructor(
    private readonly objects: ObjectStore,
    private readonly admission: AdmissionChain,
    private readonly hooks: readonly WriteHook[],
    private readonly fields: FieldTracker,
    private readonly host: Host,
  ) {}

  *create(context: ResourceContext, object: ApiObject): Task<CachedObject> {
    yield* awaited(context.notes.yieldIfBusy());
    dropSystemFields(object);
    yield* this.fields.track(context, undefined, object);
    return yield* this.createTracked(context, object);
  }

  /** For an object whose managed fields are already what they are to be. */
  *createTracked(context: ResourceContext, object: ApiObject): Task<CachedObject> {
    const { metadata } = object;
    const generated = (metadata.name ?? '') === '' && (metadata.generateName ?? '') !== '';
    if (!generated) return yield* this.attempt(context, object);
    for (let attempt = 1; ; attempt += 1) {
      try {
        return yield* this.attempt(context, copyJson(object));
      } catch (error) {
        if (!isAlreadyExists(error)) throw error;
        if (attempt === generateNameAttemptsMax) throw serverTimeout(context.info, 'POST', 1);
      }
    }
  }

  private *attempt(context: ResourceContext, object: ApiObject): Task<CachedObject> {
    const { stored } = context;
    adoptNamespace(object, context);
    if (stored.custom?.terminating)
      throw forbidden(
        stored,
        object.metadata.name ?? '',
        'create not allowed while custom resource definition is terminating',
      );
    const strategy = strategyOf(stored);
    const { resourceVersion } = object.metadata;
    const options = writeOptionsOf(context);
    const attributes = {
      ...attributesOf(context, options.dryRun),
      operation: 'CREATE' as const,
      namespace: object.metadata.namespace ?? '',
      name: object.metadata.name ?? '',
      object,
      old: undefined,
      options: createOptionsOf(context),
    };
    yield* awaited(context.notes.yieldIfBusy());
    yield* this.fields.guard(object, () => this.admission.admit(attributes), attributes.warn);
    yield* awaited(context.notes.yieldIfBusy());
    adoptNamespace(object, context);
    dedupOwnerReferences(object, context.notes, 'afterAdmission');
    if (context.target.verb === 'patch') revisionOf(object);
    const kept = keptSystemFields(object, options.dryRun);
    strategy.prepareForCreate(object, {
      ...strategyContext(this.host, attributes.namespace, context.user),
      warn: attributes.warn,
    });
    Object.assign(object.metadata, kept);
    const undo: Undo[] = [];
    try {
      for (const hook of this.hooks)
        undo.push(...(yield* awaited(hook.beforeCreate?.(stored, object, options.dryRun) ?? [])));
      yield* awaited(context.notes.yieldIfBusy());
      const found = strategy.sliced
        ? yield* runInSlices(strategy.sliced.validate(object), context.notes.yieldIfBusy)
        : strategy.validate(object, context.info);
      const errors = withExpressionErrors(found, stored, object);
      if (errors.length > 0)
        throw invalid(stored.custom ? { ...stored, kind: object.kind } : stored, object.metadata.name ?? '', errors);
      yield* awaited(context.notes.yieldIfBusy());
      yield* this.admission.validate(attributes);
      strategy.warnings?.(object, undefined).forEach(attributes.warn);
      if (context.target.verb === 'create' && !options.dryRun && isRevision(resourceVersion))
        throw resourceVersionOnCreate();
      const address = { stored, namespace: attributes.namespace, name: object.metadata.name };
      const created = yield* this.objects.create(address, object, options);
      if (options.dryRun) yield* takeBack(undo);
      return created;
    } catch (error) {
      // Only a refusal is sure not to have written; otherwise the repair loop sorts it out.
      if (error instanceof ApiError) yield* takeBack(undo);
      throw error;
    }
  }
}

/** What is no number other than 0 counts as absent. */
function isRevision(resourceVersion: string | undefined): boolean {
  return /^0*[1-9]\d*$/.test(resourceVersion ?? '');
}
