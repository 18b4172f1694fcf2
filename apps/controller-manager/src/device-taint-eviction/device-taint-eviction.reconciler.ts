import {
  type AllocationResult,
  isReservedForPod,
  type ObjectKey,
  Pod,
  ResourceClaim,
  ResourceSlice,
  resourceClaimsOfPod,
} from '@orrery/api/objects';
import type { EventRecorder, Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, requeueAfter, watch } from '@orrery/controller';
import type { Clock, Milliseconds } from '@orrery/runtime';
import { evictPod } from '../taint-eviction/evict-pod.ts';
import { type EvictionPlan, planEviction } from '../taint-eviction/plan-eviction.ts';

type GivenDevice = NonNullable<NonNullable<AllocationResult['devices']>['results']>[number];

const poolIndex = 'driver and pool';
const disruption = {
  reason: 'DeletionByDeviceTaintManager',
  message: 'Device Taint manager: deleting due to NoExecute taint',
};

/** Removes pods whose devices have got a NoExecute taint that their claim does not tolerate, or no longer. */
@Reconciler({
  for: Pod,
  watches: [
    watch(ResourceClaim, podsOfClaim),
    watch(ResourceSlice, ({ spec }, informers) =>
      informers.for(ResourceClaim).lister.byIndex(poolIndex, poolOf(spec.driver, spec.pool.name)).flatMap(podsOfClaim),
    ),
  ],
  name: 'device-taint-eviction-controller',
})
export class DeviceTaintEvictionReconciler {
  private readonly pods: Lister<Pod>;
  private readonly claims: Lister<ResourceClaim>;
  private readonly slices: Lister<ResourceSlice>;

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
  ) {
    const ofSlice = { [poolIndex]: ({ spec }: ResourceSlice) => [poolOf(spec.driver, spec.pool.name)] };
    this.pods = informers.for(Pod).lister;
    this.claims = informers.for(ResourceClaim, { indexes: { [poolIndex]: poolsOfClaim } }).lister;
    this.slices = informers.for(ResourceSlice, { indexes: ofSlice }).lister;
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    const pod = this.pods.get(key);
    if (!pod?.spec.nodeName || pod.metadata.deletionTimestamp !== undefined) return done();
    const now = this.clock.now();
    const plans = this.devicesOf(pod).map((device) => this.planFor(device, now));
    if (plans.some(({ kind }) => kind === 'evict')) {
      this.events.event(pod, 'Normal', 'DeviceTaintManagerEviction', 'Marking for deletion');
      await evictPod(pod, disruption, now, context);
      return done();
    }
    const delays = plans.flatMap((plan) => (plan.kind === 'evict-in' ? [plan.delay] : []));
    return delays.length === 0 ? done() : requeueAfter(Math.min(...delays));
  }

  private devicesOf(pod: Pod): GivenDevice[] {
    return resourceClaimsOfPod(pod).flatMap((key) => {
      const claim = this.claims.get(key);
      return claim !== undefined && isReservedForPod(claim, pod) ? devicesOfClaim(claim) : [];
    });
  }

  private planFor({ driver, pool, device, tolerations = [] }: GivenDevice, now: Milliseconds): EvictionPlan {
    const slices = this.slices.byIndex(poolIndex, poolOf(driver, pool));
    const generation = Math.max(...slices.map(({ spec }) => spec.pool.generation));
    const taints = slices
      .filter(({ spec }) => spec.pool.generation === generation)
      .flatMap(({ spec }) => spec.devices?.find(({ name }) => name === device)?.taints ?? []);
    // Unlike a pod's, their order does not count: one without a time wins, and otherwise the shortest.
    const rank = ({ tolerationSeconds }: (typeof tolerations)[number]) => tolerationSeconds ?? -Number.MAX_VALUE;
    return planEviction(
      taints,
      tolerations.toSorted((a, b) => rank(a) - rank(b)),
      now,
    );
  }
}

function devicesOfClaim({ status }: ResourceClaim): GivenDevice[] {
  return status.allocation?.devices?.results ?? [];
}

function poolsOfClaim(claim: ResourceClaim): string[] {
  return [...new Set(devicesOfClaim(claim).map(({ driver, pool }) => poolOf(driver, pool)))];
}

function poolOf(driver: string, pool: string): string {
  return `${driver}/${pool}`;
}

function podsOfClaim({ metadata, status }: ResourceClaim): ObjectKey[] {
  const { namespace = '' } = metadata;
  return (status.reservedFor ?? []).flatMap(({ resource, name }) => (resource === 'pods' ? [{ namespace, name }] : []));
}
