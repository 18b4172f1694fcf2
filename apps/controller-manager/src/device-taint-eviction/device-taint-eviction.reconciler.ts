import {
  type KubernetesRelease,
  type ObjectKey,
  Pod,
  ResourceClaim,
  ResourceSlice,
  resourceClaimsOfPod,
} from '@orrery/api/objects';
import type { EventRecorder, Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, requeueAfterShortest, watch } from '@orrery/controller';
import type { Clock, Milliseconds } from '@orrery/runtime';
import { evictPod } from '../taint-eviction/evict-pod.ts';
import {
  devicesOfClaim,
  devicesOfPod,
  type EvictionPlan,
  type GivenDevice,
  planDeviceEviction,
  podsOfClaim,
} from './allocated-devices.ts';
import { TaintRules } from './taint-rules.ts';

const poolIndex = 'driver and pool';
const disruption = {
  reason: 'DeletionByDeviceTaintManager',
  message: 'Device Taint manager: deleting due to NoExecute taint',
};

/** Removes pods whose devices have got a NoExecute taint that their claim does not tolerate, or no longer. */
@Reconciler({
  for: Pod,
  predicate: (pod) => resourceClaimsOfPod(pod).length > 0,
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
  private readonly rules: TaintRules | undefined;

  constructor(
    informers: Informers,
    private readonly events: EventRecorder,
    private readonly clock: Clock,
    release: KubernetesRelease,
  ) {
    const ofSlice = { [poolIndex]: ({ spec }: ResourceSlice) => [poolOf(spec.driver, spec.pool.name)] };
    this.pods = informers.for(Pod).lister;
    this.claims = informers.for(ResourceClaim, { indexes: { [poolIndex]: poolsOfClaim } }).lister;
    this.slices = informers.for(ResourceSlice, { indexes: ofSlice }).lister;
    this.rules = release.has('DRADeviceTaintRules') ? new TaintRules(informers, clock) : undefined;
  }

  start(enqueue: (key: ObjectKey) => void, signal: AbortSignal): void {
    this.rules?.start(enqueue, signal);
  }

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    // A key without a namespace is a rule's.
    if (this.rules && key.namespace === '') return this.rules.reconcile(key, context);
    const pod = this.pods.get(key);
    if (!pod?.spec.nodeName || pod.metadata.deletionTimestamp !== undefined) return done();
    const now = this.clock.now();
    const plans = devicesOfPod(pod, this.claims).map((device) => this.planFor(device, now));
    if (plans.some(({ kind }) => kind === 'evict')) {
      this.events.event(pod, 'Normal', 'DeviceTaintManagerEviction', 'Marking for deletion');
      this.rules?.noteEviction(pod);
      await evictPod(pod, disruption, now, context);
      return done();
    }
    return requeueAfterShortest(plans.map((plan) => (plan.kind === 'evict-in' ? plan.delay : undefined)));
  }

  private planFor(given: GivenDevice, now: Milliseconds): EvictionPlan {
    const { driver, pool, device } = given;
    const slices = this.slices.byIndex(poolIndex, poolOf(driver, pool));
    const generation = Math.max(...slices.map(({ spec }) => spec.pool.generation));
    const taints = slices
      .filter(({ spec }) => spec.pool.generation === generation)
      .flatMap(({ spec }) => spec.devices?.find(({ name }) => name === device)?.taints ?? []);
    return planDeviceEviction(given, [...taints, ...(this.rules?.taintsOf(given) ?? [])], now);
  }
}

function poolsOfClaim(claim: ResourceClaim): string[] {
  return [...new Set(devicesOfClaim(claim).map(({ driver, pool }) => poolOf(driver, pool)))];
}

function poolOf(driver: string, pool: string): string {
  return `${driver}/${pool}`;
}
