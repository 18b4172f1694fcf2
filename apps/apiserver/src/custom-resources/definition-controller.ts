import {
  ApiError,
  type CustomResourceDefinition,
  deepEqual,
  isNotFound,
  keyText,
  type ResourceInfo,
  storagePrefix,
} from '@orrery/api';
import {
  byAge,
  type ConditionState,
  cleanupFinalizer,
  conditionIsTrue,
  definitionStatus,
  storedResource,
  withCondition,
} from '@orrery/custom-resource';
import { formatTime, type Host } from '@orrery/runtime';
import { FollowingLoop } from '../aggregation/cache-follower.ts';
import type { CachedObject } from '../cache/cached-object.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { SystemWriter } from '../registry/system-writer.ts';

/** How long after a failure, or while instances are still there, a definition is looked at again. */
const retryMs = 1_000;

/**
 * Keeps the status of definitions: accepts their names, establishes them, and empties those that are being deleted. Every API server runs one; each step
 * follows from the state of the cache, so that it does not matter which of them takes it, or how often.
 */
export class DefinitionController {
  private readonly stopping = new AbortController();
  private readonly loop: FollowingLoop;
  /** Versions of CRDs that have all their names and the right status, whatever becomes of other CRDs. */
  private readonly settled = new WeakSet<CachedObject>();
  private started = false;

  constructor(
    private readonly info: ResourceInfo,
    private readonly cache: ObjectCache,
    private readonly writer: SystemWriter,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'logger'>,
  ) {
    const pace = { name: 'CRD status', retryDelay: retryMs };
    this.loop = new FollowingLoop(() => this.reconcileAll(this.stopping.signal), pace, [info], cache, host);
  }

  start(): void {
    if (this.started) return;
    this.started = true;
    this.loop.start();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.loop.stop();
  }

  /** True where nothing is left to be done. The older of two that want the same name comes first. */
  private async reconcileAll(signal: AbortSignal): Promise<boolean> {
    let settled = true;
    const open = this.cache
      .of(this.info)
      .range(storagePrefix(this.info))
      .filter((cached) => !this.settled.has(cached))
      .map((cached) => ({ cached, definition: cached.object as CustomResourceDefinition }));
    for (const { cached, definition } of open.sort((a, b) => byAge(a.definition, b.definition))) {
      if (signal.aborted) return true;
      try {
        settled = (await this.reconcile(definition, cached)) && settled;
      } catch (error) {
        if (signal.aborted) return true;
        settled = false;
        if (!(error instanceof ApiError)) throw error;
        this.host.logger.warn('definition not reconciled', { error, definition: definition.metadata.name });
      }
    }
    return settled;
  }

  private async reconcile(definition: CustomResourceDefinition, cached: CachedObject): Promise<boolean> {
    const wasRight = await this.keepStatus(definition);
    const { deletionTimestamp, finalizers = [] } = definition.metadata;
    if (wasRight && deletionTimestamp === undefined && conditionIsTrue(definition, 'NamesAccepted'))
      this.settled.add(cached);
    if (deletionTimestamp === undefined || !finalizers.includes(cleanupFinalizer)) return true;
    return this.cleanUp(definition);
  }

  /** True if there was nothing to write. */
  private async keepStatus(definition: CustomResourceDefinition): Promise<boolean> {
    const now = formatTime(this.host.clock.now());
    if (deepEqual(definitionStatus(definition, this.cache.list(this.info), now), definition.status)) return true;
    await this.modify(definition, 'status', (current) => ({
      ...current,
      status: definitionStatus(current, this.cache.list(this.info), now),
    }));
    return false;
  }

  /** Deletes the instances of a definition; lets it go when there are none left. */
  private async cleanUp(definition: CustomResourceDefinition): Promise<boolean> {
    const info = storedResource(definition);
    if (info === undefined || !conditionIsTrue(definition, 'Established')) {
      await this.finish(definition, terminating('False', 'NeverEstablished', 'resource was never established'));
      return true;
    }
    const inProgress = terminating('True', 'InstanceDeletionInProgress', 'CustomResource deletion is in progress');
    await this.setCondition(definition, inProgress);
    const failure = await this.deleteInstances(info);
    if (failure !== undefined) {
      const message = `could not issue all deletes: ${failure}`;
      await this.setCondition(definition, terminating('True', 'InstanceDeletionFailed', message));
      return false;
    }
    if (!(await this.cache.waitUntilFresh()) || this.instances(info).length > 0) return false;
    await this.finish(definition, terminating('False', 'InstanceDeletionCompleted', 'removed all instances'));
    return true;
  }

  private instances(info: ResourceInfo) {
    return this.cache.of(info).range(storagePrefix(info));
  }

  /** Why some could not be deleted. */
  private async deleteInstances(info: ResourceInfo): Promise<string | undefined> {
    for (const { object } of [...this.instances(info)]) {
      const { name, namespace = '', deletionTimestamp } = object.metadata;
      if (deletionTimestamp !== undefined) continue;
      try {
        await this.writer.delete(info, namespace, name);
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        return `${keyText({ namespace, name })}: ${error.message}`;
      }
    }
    return undefined;
  }

  private async finish(definition: CustomResourceDefinition, condition: ConditionState): Promise<void> {
    await this.setCondition(definition, condition);
    await this.modify(definition, '', (current) => {
      const finalizers = (current.metadata.finalizers ?? []).filter((name) => name !== cleanupFinalizer);
      return { ...current, metadata: { ...current.metadata, finalizers } };
    });
  }

  private async setCondition(definition: CustomResourceDefinition, condition: ConditionState): Promise<void> {
    await this.modify(definition, 'status', (current) => {
      const { status } = current;
      const conditions = withCondition(status.conditions ?? [], condition, formatTime(this.host.clock.now()));
      return { ...current, status: { ...status, conditions: [...conditions] } };
    });
  }

  /** Leaves alone a definition that is gone meanwhile, or that has given its name to another. */
  private async modify(
    { metadata }: CustomResourceDefinition,
    subresource: 'status' | '',
    change: (current: CustomResourceDefinition) => CustomResourceDefinition,
  ): Promise<void> {
    try {
      await this.writer.modify(this.info, '', metadata.name, subresource, ({ object }) => {
        return object.metadata.uid === metadata.uid ? change(object as CustomResourceDefinition) : object;
      });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
}

function terminating(status: 'True' | 'False', reason: string, message: string): ConditionState {
  return { type: 'Terminating', status, reason, message };
}
