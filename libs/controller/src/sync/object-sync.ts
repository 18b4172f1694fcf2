import { type ApiObject, copyJson, isNotFound, keyOf, type ObjectKey, type ResourceType } from '@orrery/api/objects';
import {
  type ApiClient,
  ApiEventRecorder,
  type Informers,
  isTerminating,
  type Lister,
  resourceName,
} from '@orrery/client';
import type { Host } from '@orrery/runtime';
import { isUnknownResource } from '../problems/problem.ts';
import { DeclarationError } from '../reconciler/declaration-error.ts';
import { done, type Outcome } from '../reconciler/outcome.ts';
import {
  followedTypes,
  type ReconcileContext,
  type ReconcilerInstance,
  type ReconcilerSettings,
} from '../reconciler/reconciler.ts';
import type { SyncContext, SyncingReconciler } from '../reconciler/sync-context.ts';
import { TerminalError } from '../reconciler/terminal-error.ts';
import { AppliedObjects } from './applied-objects.ts';
import { PendingStatus } from './pending-status.ts';

/** Runs a reconciler that has `sync`: finds the object, keeps its finalizer, prunes, and writes its status. */
export class ObjectSync implements ReconcilerInstance {
  private readonly type: ResourceType<ApiObject>;
  private readonly finalizer: string;
  private readonly events: ApiEventRecorder;

  constructor(
    private readonly reconciler: SyncingReconciler,
    private readonly settings: ReconcilerSettings,
    private readonly parts: { readonly informers: Informers; readonly api: ApiClient; readonly host: Host },
  ) {
    const { for: type, name, finalizer } = settings;
    if (type === undefined) throw new DeclarationError(`${name} has "sync": name its kind in @Reconciler({ for })`);
    this.type = type;
    this.finalizer = finalizer ?? `${type.group.includes('.') ? type.group : 'orrery.local'}/${name}`;
    this.events = new ApiEventRecorder(parts.api, parts.host, { component: name });
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const object = this.cached(this.type).get(key);
    if (object === undefined) return done();
    const { finalizers = [] } = object.metadata;
    const isHeld = finalizers.includes(this.finalizer);
    if (isTerminating(object)) return isHeld ? this.run('finalize', object, context) : done();
    if (isHeld || this.reconciler.finalize === undefined) return this.run('sync', object, context);
    // The finalizer is stored before the first sync, which its change brings about.
    await this.setFinalizers(object, [...finalizers, this.finalizer], context.api);
    return done();
  }

  private async run(method: 'sync' | 'finalize', object: ApiObject, context: ReconcileContext): Promise<Outcome> {
    const { api, logger } = context;
    const status = new PendingStatus(object, this.parts.host.clock);
    const applied = new AppliedObjects(object, this.settings, this.parts.informers, api);
    let outcome: Outcome;
    try {
      const given = { ...context, ...this.tools(object, status, applied) };
      const result = await this.reconciler[method]?.(copyJson(object), given);
      outcome = result?.kind === 'requeue-after' ? result : done();
      if (method === 'sync' && this.settings.prune) await applied.prune();
    } catch (error) {
      const isLast = error instanceof TerminalError;
      if (isLast) this.events.event(object, 'Warning', 'Failed', error.message);
      await this.writeStatus(status, api).catch((unwritten: unknown) => {
        // No run follows a terminal error, so the status would be lost.
        if (isLast) throw unwritten;
        logger.debug('status of a failed run not written', { error: unwritten });
      });
      throw error;
    }
    if (method === 'finalize' && outcome.kind === 'done') {
      await this.setFinalizers(
        object,
        object.metadata.finalizers?.filter((name) => name !== this.finalizer) ?? [],
        api,
      );
    } else await this.writeStatus(status, api);
    return outcome;
  }

  private tools(
    object: ApiObject,
    status: PendingStatus,
    applied: AppliedObjects,
  ): Omit<SyncContext, keyof ReconcileContext> {
    return {
      apply: (type, desired) => applied.apply(type, desired),
      cached: (type) => this.cached(type),
      setStatus: (fields) => status.set(fields),
      setCondition: (...condition) => status.setCondition(...condition),
      event: (...event) => this.events.event(object, ...event),
      now: () => this.parts.host.clock.now(),
    };
  }

  private cached<T extends ApiObject>(type: ResourceType<T>): Lister<T> {
    const name = resourceName(type);
    if (!followedTypes(this.settings).some((known) => resourceName(known) === name && known.version === type.version)) {
      throw new DeclarationError(`${name} are not cached: add their kind to "watches" of @Reconciler`);
    }
    return this.parts.informers.for(type).lister;
  }

  private async writeStatus(status: PendingStatus, api: ApiClient): Promise<void> {
    const changed = status.changed();
    if (changed !== undefined) await api.updateStatus(this.type, changed).catch(unlessGone);
  }

  /** The resourceVersion keeps a stale list from undoing the finalizers of others. */
  private async setFinalizers(object: ApiObject, finalizers: string[], api: ApiClient): Promise<void> {
    const body = { metadata: { finalizers, resourceVersion: object.metadata.resourceVersion } };
    await api.patch(this.type, keyOf(object), { type: 'merge', body }).catch(unlessGone);
  }
}

function unlessGone(error: unknown): void {
  if (!isNotFound(error) || isUnknownResource(error)) throw error;
}
