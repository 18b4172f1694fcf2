import {
  type ApiObject,
  countedResourceOf,
  DeviceClass,
  formatAmounts,
  isInScopes,
  keyOf,
  type ObjectKey,
  PersistentVolumeClaim,
  Pod,
  parseAmounts,
  type QuotaEvaluator,
  quotaEvaluatorOf,
  ResourceClaim,
  ResourceQuota,
  type ResourceType,
  Service,
  sameAmounts,
} from '@orrery/api/objects';
import type { Informer, Informers, Lister } from '@orrery/client';
import {
  done,
  type Outcome,
  type ReconcileContext,
  Reconciler,
  recheckAfter,
  requeueAfter,
  watch,
} from '@orrery/controller';
import { type Clock, invariant, type Milliseconds } from '@orrery/runtime';
import type { GraphResource } from '../object-graph/graph-resources.ts';
import type { ObjectGraph } from '../object-graph/object-graph.ts';
import { countedUsage, type NamespaceContent } from './counted-usage.ts';
import { deviceClaims, limitsDevices } from './device-claims.ts';

/** Whatever admission charged for writes that failed afterwards is found by then. */
const recountInterval: Milliseconds = 300_000;
/** Kinds whose objects do not count as one each: these are read in full. */
const weighedTypes: readonly ResourceType<ApiObject>[] = [Pod, Service, PersistentVolumeClaim];

interface WeighedKind {
  readonly informer: Informer<ApiObject>;
  readonly evaluator: QuotaEvaluator;
}

/**
 * Counts what the quotas of a namespace are used for: at first, when their limits change, and when something is given back or changes its scope. What is taken, admission
 * charges itself; to count on every creation would undo charges whose objects are not written yet.
 */
@Reconciler({
  // Only so that own writes are waited for: the keys come from `start`.
  watches: [watch(ResourceQuota, () => [])],
  name: 'resourcequota-controller',
  concurrency: 5,
})
export class ResourceQuotaReconciler {
  private readonly quotas: Lister<ResourceQuota>;
  private readonly pods: Lister<Pod>;
  private readonly weighed: readonly WeighedKind[];

  constructor(
    private readonly informers: Informers,
    private readonly graph: ObjectGraph,
    private readonly clock: Clock,
  ) {
    this.quotas = informers.for(ResourceQuota).lister;
    this.pods = informers.for(Pod).lister;
    this.weighed = weighedTypes.map((type) => {
      const evaluator = quotaEvaluatorOf(type);
      invariant(evaluator !== undefined, `${type.resource} use up no quota`);
      return { informer: informers.for(type), evaluator };
    });
  }

  start(enqueue: (key: ObjectKey) => void, signal: AbortSignal): void {
    const recount = (namespace: string) => {
      for (const quota of this.quotas.list(namespace)) enqueue(keyOf(quota));
    };
    const subscriptions = [
      this.informers.for(ResourceQuota).onChange(({ previous, current }) => {
        if (current !== undefined && !hasSameLimits(previous, current)) enqueue(keyOf(current));
      }),
      ...this.weighed.map(({ informer, evaluator }) =>
        informer.onChange(({ previous, current }) => {
          if (previous === undefined) return;
          // The graph may have told of the deletion while this cache still had the object.
          if (current === undefined) return recount(previous.metadata.namespace ?? '');
          const quotas = this.quotas.list(current.metadata.namespace);
          if (quotas.length === 0) return;
          const now = this.clock.now();
          const hasMoved = quotas.some(
            (quota) => isInScopes(quota, evaluator, previous) !== isInScopes(quota, evaluator, current),
          );
          if (hasMoved || !sameAmounts(evaluator.usage(previous, now), evaluator.usage(current, now))) {
            recount(current.metadata.namespace ?? '');
          }
        }),
      ),
    ];
    signal.addEventListener('abort', () => {
      for (const subscription of subscriptions) void subscription.stop();
    });
    this.graph.onChange(({ previous, current }) => {
      if (previous?.key.namespace && current === undefined) {
        const isClaim = previous.type.resource === ResourceClaim.resource;
        for (const quota of this.quotas.list(previous.key.namespace))
          if (countsResource(quota, previous.type) || (isClaim && limitsDevices(quota))) enqueue(keyOf(quota));
      }
      // A class decides which extended resources its claims use.
      const type = (current ?? previous)?.type;
      if (type?.group !== DeviceClass.group || type.resource !== DeviceClass.resource) return;
      for (const quota of this.quotas.list().filter(limitsDevices)) enqueue(keyOf(quota));
    }, signal);
    this.graph.onKnown((resource) => {
      for (const quota of this.quotas.list()) if (countsResource(quota, resource)) enqueue(keyOf(quota));
    }, signal);
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const quota = this.quotas.get(key);
    if (quota === undefined || quota.metadata.deletionTimestamp !== undefined) return done();
    const claims = limitsDevices(quota) ? await deviceClaims(api, key.namespace, this.pods) : [];
    const used = countedUsage(quota, this.contentOf(key.namespace, claims), this.clock.now());
    const hard = parseAmounts(quota.spec.hard);
    const { status } = quota;
    const isCurrent =
      status?.used !== undefined &&
      status.hard !== undefined &&
      sameAmounts(parseAmounts(status.used), used) &&
      sameAmounts(parseAmounts(status.hard), hard);
    if (!isCurrent) {
      const counted = { hard: formatAmounts(hard), used: formatAmounts(used) };
      await api.updateStatus(ResourceQuota, { ...quota, status: counted });
    }
    // A terminating pod stops counting when its grace period ends.
    const isWaiting = this.pods.list(key.namespace).some(({ metadata }) => metadata.deletionTimestamp !== undefined);
    return isWaiting ? requeueAfter(recountInterval) : recheckAfter(recountInterval);
  }

  private contentOf(namespace: string, claims: NamespaceContent['weighed']): NamespaceContent {
    const cached = this.weighed.map(({ informer, evaluator }) => ({
      evaluator,
      objects: informer.lister.list(namespace),
    }));
    return {
      weighed: [...cached, ...claims],
      countOf: (group, resource) => this.graph.count(namespace, group, resource),
    };
  }
}

function countsResource(
  { spec }: ResourceQuota,
  { group, resource }: Pick<GraphResource, 'group' | 'resource'>,
): boolean {
  return Object.keys(spec.hard ?? {}).some((name) => {
    const counted = countedResourceOf(name);
    return counted?.group === group && counted.resource === resource;
  });
}

function hasSameLimits(previous: ResourceQuota | undefined, current: ResourceQuota): boolean {
  return previous !== undefined && sameAmounts(parseAmounts(previous.spec.hard), parseAmounts(current.spec.hard));
}
