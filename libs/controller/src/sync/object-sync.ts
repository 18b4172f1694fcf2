import {
  type ApiObject,
  copyJson,
  deepEqual,
  isNotFound,
  keyOf,
  keyText,
  type ObjectKey,
  type ResourceType,
} from '@orrery/api/objects';
import {
  type ApiClient,
  ApiEventRecorder,
  hasSelector,
  type Informers,
  isTerminating,
  type Lister,
  resourceName,
  selectionOf,
  wholeTypeOf,
} from '@orrery/client';
import type { Host, Logger } from '@orrery/runtime';
import { isUnknownResource } from '../problems/problem.ts';
import { DeclarationError } from '../reconciler/declaration-error.ts';
import { isSameResource } from '../reconciler/declared-informers.ts';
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
import { BlockedOwners } from './blocked-owners.ts';
import { DeselectedObjects } from './deselected-objects.ts';
import { finalizeReport } from './finalize-report.ts';
import { Finalizers } from './finalizers.ts';
import { PendingStatus } from './pending-status.ts';
import { PeriodicRequeues } from './periodic-requeues.ts';

export interface SyncParts {
  readonly informers: Informers;
  readonly api: ApiClient;
  readonly host: Host;
  readonly logger: Logger;
  readonly namespaces?: readonly string[] | undefined;
  /** Whether any reconciler of the runtime removes this finalizer from objects of the kind. */
  readonly isHandled: (type: ResourceType<ApiObject>, finalizer: string) => boolean;
}

/** Runs a reconciler that has `sync`: finds the object, keeps its finalizer, prunes, and writes its status. */
export class ObjectSync implements ReconcilerInstance {
  readonly finalizers: Finalizers;
  /** With its selection. */
  private readonly type: ResourceType<ApiObject>;
  private readonly events: ApiEventRecorder;
  private readonly reportedFinalizers = new Set<string>();
  private readonly requeues = new PeriodicRequeues();
  private blocked: BlockedOwners | undefined;
  private deselected: DeselectedObjects | undefined;

  constructor(
    private readonly reconciler: SyncingReconciler,
    private readonly settings: ReconcilerSettings,
    private readonly parts: SyncParts,
  ) {
    const { for: type, name } = settings;
    if (type === undefined) throw new DeclarationError(`${name} has "sync": name its kind in @Reconciler({ for })`);
    this.type = type;
    this.finalizers = new Finalizers(settings, reconciler.finalize !== undefined);
    this.events = new ApiEventRecorder(parts.api, parts.host, { component: name });
  }

  start(enqueue: (key: ObjectKey) => void, signal: AbortSignal): void {
    const { informers, host, api, logger, namespaces } = this.parts;
    this.blocked = new BlockedOwners(enqueue, host.timers, signal);
    if (!hasSelector(this.type) || this.finalizers.handled.length === 0) return;
    const parts = { api, logger, namespaces, events: this.events };
    this.deselected = new DeselectedObjects(informers.for(this.type), this.finalizers, parts);
    this.deselected.start(signal);
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    this.blocked?.remove(key);
    const object = this.cached(this.type).get(key);
    if (object === undefined) {
      this.requeues.forget(keyText(key));
      return done();
    }
    const { finalizers = [] } = object.metadata;
    for (const finalizer of finalizers) this.reportIfUnhandled(key, finalizer);
    if (isTerminating(object))
      return this.finalizers.holds(finalizers) ? this.run('finalize', object, context) : done();
    const wanted = this.finalizers.wanted(finalizers);
    if (wanted === undefined) return this.run('sync', object, context);
    // The finalizer is stored before the first sync, which its change brings about.
    await this.setFinalizers(object, wanted, context.api);
    return done();
  }

  private reportIfUnhandled(key: ObjectKey, finalizer: string): void {
    if (!this.finalizers.isOfOwnGroup(finalizer) || this.reportedFinalizers.has(finalizer)) return;
    if (this.parts.isHandled(this.type, finalizer)) return;
    this.reportedFinalizers.add(finalizer);
    const advice = `if an earlier version of this reconciler set it, add formerNames: ['${this.finalizers.nameOf(finalizer)}'] and apply the manifests again; objects that have it cannot be deleted`;
    this.parts.logger.warn('no reconciler handles a finalizer', { key: keyText(key), finalizer, advice });
  }

  private async run(method: 'sync' | 'finalize', object: ApiObject, context: ReconcileContext): Promise<Outcome> {
    const { api, logger, cause } = context;
    const status = new PendingStatus(object, this.parts.host.clock);
    const applied = new AppliedObjects(object, this.settings, this.parts.informers, api, (informer, blocker) =>
      this.blocked?.add(keyOf(object), informer, blocker),
    );
    let outcome: Outcome;
    try {
      const given = {
        get signal() {
          return context.signal;
        },
        api,
        logger,
        cause,
        ...this.tools(object, status, applied),
      };
      const result = await this.reconciler[method]?.(copyJson(object), given);
      outcome = result?.kind === 'requeue-after' ? result : done();
      if (method === 'sync' && !context.signal.aborted) await this.prune(object, outcome, applied, status);
    } catch (error) {
      const isLast = error instanceof TerminalError;
      if (isLast) this.events.event(object, 'Warning', 'Failed', error.message);
      await this.writeStatus(status, api).catch((unwritten: unknown) => {
        // No run follows a terminal error, so the status would be lost.
        if (isLast) throw unwritten;
        logger.debug('status of a failed run not written', { error: unwritten });
      });
      if (method === 'finalize' && !context.signal.aborted) await this.reportFinalizeError(object, error, context);
      throw error;
    }
    // A run that has returned because its signal aborted is not done, here and for pruning.
    if (method === 'finalize' && outcome.kind === 'done' && !context.signal.aborted) {
      const others = object.metadata.finalizers?.filter((name) => !this.finalizers.removed.includes(name)) ?? [];
      this.deselected?.noteRelease(object);
      await this.setFinalizers(object, others, api);
    } else await this.writeStatus(status, api);
    return outcome;
  }

  private async prune(owner: ApiObject, outcome: Outcome, applied: AppliedObjects, status: PendingStatus) {
    const { prune } = this.settings;
    if (!prune) return;
    const key = keyText(keyOf(owner));
    if (prune === true || outcome.kind === 'done') {
      this.requeues.forget(key);
      await applied.prune();
      return;
    }
    // A run may wait because an apply has failed.
    const isWhole = await applied.settled().then(
      () => true,
      () => false,
    );
    if (!isWhole) return;
    const run = {
      delay: outcome.delay,
      now: this.parts.host.clock.now(),
      applied: applied.uids,
      isReady: status.isReady,
    };
    this.requeues.forgetChildren(key, await applied.prune(this.requeues.note(key, run)));
  }

  private async reportFinalizeError(object: ApiObject, error: unknown, { api, logger }: ReconcileContext) {
    const [finalizer = ''] = this.finalizers.removed.filter((name) => object.metadata.finalizers?.includes(name));
    const patch = finalizeReport(object, finalizer, error, this.parts.host.clock.now());
    if (patch === undefined) return;
    await api
      .patch(wholeTypeOf(this.type), keyOf(object), patch)
      .catch((unwritten: unknown) => logger.debug('error of finalize not recorded', { error: unwritten }));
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
    const selection = selectionOf(type);
    const isDeclared = (known: ResourceType<ApiObject>) =>
      isSameResource(known, type) && (selection === undefined || deepEqual(selection, selectionOf(known)));
    if (!followedTypes(this.settings).some(isDeclared)) {
      throw new DeclarationError(`${resourceName(type)} are not cached: add their kind to "watches" of @Reconciler`);
    }
    return this.parts.informers.for(type).lister;
  }

  private async writeStatus(status: PendingStatus, api: ApiClient): Promise<void> {
    const changed = status.changed();
    if (changed !== undefined) await api.updateStatus(wholeTypeOf(this.type), changed).catch(unlessGone);
  }

  /** The resourceVersion keeps a stale list from undoing the finalizers of others. */
  private async setFinalizers(object: ApiObject, finalizers: string[], api: ApiClient): Promise<void> {
    const body = { metadata: { finalizers, resourceVersion: object.metadata.resourceVersion } };
    await api.patch(wholeTypeOf(this.type), keyOf(object), { type: 'merge', body }).catch(unlessGone);
  }
}

function unlessGone(error: unknown): void {
  if (!isNotFound(error) || isUnknownResource(error)) throw error;
}
