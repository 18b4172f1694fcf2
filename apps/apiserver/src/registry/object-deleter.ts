import { type ApiObject, isNotFound, Namespace, notFound, Pod, strategyOf } from '@orrery/api';
import { forEachBounded, type Host, runTask, type Task } from '@orrery/runtime';
import { type AdmissionChain, attributesOf } from '../admission/admission.ts';
import { isOf } from '../admission/admission-subject.ts';
import type { CachedObject } from '../cache/cached-object.ts';
import {
  type DeletionOptions,
  type DeletionStep,
  isDeletionPending,
  planDeletion,
  preconditionError,
  requestedPolicy,
} from './deletion.ts';
import type { ChangeResult, ObjectAddress, ObjectStore, WriteOptions } from './object-store.ts';
import { type ResourceContext, writeOptionsOf } from './resource-context.ts';
import { strategyContext } from './strategy-context.ts';
import type { WriteHook } from './write-hook.ts';

/** Objects of one request that are deleted at once: storage writes them together. */
const deletionsMax = 16;

/** Deletes objects, at once or by marking them for those that hold them. */
export class ObjectDeleter {
  constructor(
    private readonly objects: ObjectStore,
    private readonly admission: AdmissionChain,
    private readonly hooks: readonly WriteHook[],
    private readonly host: Host,
  ) {}

  /** `mark` changes the object with the same write that begins its deletion. */
  async delete<T extends ApiObject>(
    context: ResourceContext,
    options: DeletionOptions,
    mark?: (object: T) => void,
  ): Promise<ChangeResult> {
    const { stored, target } = context;
    warnOfDefaultPolicy(context, options);
    const write = { ...writeOptionsOf(context), isDeletion: true };
    const address = { stored, namespace: target.namespace, name: target.name };
    let deleted: ApiObject | undefined;
    let removesNext = false;
    let result = await runTask(
      this.objects.change(address, write, async (current) => {
        if (current === undefined) throw notFound(context.info, target.name);
        const { object } = current;
        const step = await runTask(this.plan(context, options, object as T, mark));
        deleted = object;
        removesNext = step.kind === 'markAndRemove';
        if (step.kind === 'mark' || step.kind === 'markAndRemove') return { kind: 'put', object: step.object };
        return step.kind === 'pending' ? { kind: 'keep' } : { kind: 'delete' };
      }),
    );
    if (removesNext) {
      // Upstream admits each of the two writes.
      if (!write.dryRun) await runTask(this.admit(context, options, result.object.object));
      const deletionRevision = write.dryRun ? undefined : await this.removeMarked(address, write, result.object);
      result = { ...result, outcome: 'deleted', deletionRevision };
      if (deletionRevision === undefined) return result;
    }
    if (result.outcome === 'deleted' && deleted !== undefined && !write.dryRun) {
      for (const hook of this.hooks) await runTask(hook.afterDelete?.(stored, deleted));
    }
    return result;
  }

  /** Deletes each of `chosen`; what is gone by then is as good as deleted. */
  async deleteAll(context: ResourceContext, chosen: readonly CachedObject[], options: DeletionOptions): Promise<void> {
    warnOfDefaultPolicy(context, options);
    // The first failed precondition spares the objects after it.
    await forEachBounded(chosen, options.preconditions ? 1 : deletionsMax, async ({ object }) => {
      const { name, namespace = '' } = object.metadata;
      const target = { ...context.target, name, namespace };
      try {
        await this.delete({ ...context, target }, options);
      } catch (error) {
        if (!isNotFound(error)) throw error;
      }
    });
  }

  private *plan<T extends ApiObject>(
    context: ResourceContext,
    options: DeletionOptions,
    object: T,
    mark?: (object: T) => void,
  ): Task<DeletionStep> {
    const { stored, target, user } = context;
    const error = preconditionError(stored, object, options);
    if (error) throw error;
    mark?.(object);
    if (isDeletionPending(object, options)) return mark ? { kind: 'mark', object } : { kind: 'pending' };
    yield* this.admit(context, options, object);
    const strategy = strategyOf(stored);
    const isFirst = object.metadata.deletionTimestamp === undefined;
    if (isFirst) strategy.prepareForDelete?.(object, strategyContext(this.host, target.namespace));
    const graceSeconds = strategy.gracePeriodSeconds(object, options);
    const step = planDeletion(object, options, graceSeconds, this.host.clock.now(), strategy.garbageCollection);
    // Upstream also stores a kubelet's grace period of 0 before the removal, which would cost a write for every pod.
    return step.kind === 'markAndRemove' && !isFirst && user.groups.includes('system:nodes')
      ? { kind: 'remove' }
      : step;
  }

  /** Admission sees the options as the kind has completed them. */
  private *admit(context: ResourceContext, options: DeletionOptions, old: ApiObject): Task<void> {
    const { stored, target } = context;
    // An eviction has been admitted as such, as upstream does.
    if (target.subresource !== '') return;
    const { dryRun } = writeOptionsOf(context);
    const attributes = {
      ...attributesOf(context, dryRun),
      ...(target.verb === 'deletecollection' && { name: '' }),
      operation: 'DELETE' as const,
      object: undefined,
      old,
      options: {
        ...options,
        kind: 'DeleteOptions',
        apiVersion: 'meta.k8s.io/v1',
        ...(dryRun && { dryRun: ['All'] }),
        ...(isOf(stored, Pod) &&
          target.verb === 'delete' && { gracePeriodSeconds: strategyOf(stored).gracePeriodSeconds(old, options) }),
        ...(isOf(stored, Namespace) && { preconditions: { ...options.preconditions, uid: old.metadata.uid } }),
      },
    };
    yield* this.admission.admit(attributes);
    yield* this.admission.validate(attributes);
  }

  /** The revision of the removal; `undefined` where another request has removed it in the meantime. */
  private async removeMarked(
    address: ObjectAddress,
    write: WriteOptions,
    marked: CachedObject,
  ): Promise<number | undefined> {
    const { uid } = marked.object.metadata;
    try {
      const { deletionRevision } = await runTask(
        this.objects.change(address, write, (current) => {
          if (current?.object.metadata.uid !== uid) throw notFound(address.stored, address.name);
          return { kind: 'delete' };
        }),
      );
      return deletionRevision;
    } catch (error) {
      if (!isNotFound(error)) throw error;
      return undefined;
    }
  }
}

function warnOfDefaultPolicy({ stored, notes }: ResourceContext, options: DeletionOptions): void {
  const warning = strategyOf(stored).defaultPropagationWarning;
  if (warning !== undefined && requestedPolicy(options) === undefined) notes.warn(warning);
}
