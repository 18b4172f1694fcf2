import {
  DeviceTaintRule,
  keyOf,
  type ObjectKey,
  Pod,
  ResourceClaim,
  ResourceSlice,
  resourceClaimsOfPod,
  semanticEqual,
  type Taint,
  taintsByRules,
} from '@orrery/api/objects';
import type { Informer, Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, withCondition } from '@orrery/controller';
import { type Clock, formatTime } from '@orrery/runtime';
import {
  devicesOfClaim,
  devicesOfPod,
  type GivenDevice,
  planDeviceEviction,
  podsOfClaim,
} from './allocated-devices.ts';
import { evictionCondition, type RuleImpact } from './eviction-condition.ts';

/** The DeviceTaintRules of the eviction controller: their taints, and their status. */
export class TaintRules {
  private readonly rules: Informer<DeviceTaintRule>;
  private readonly pods: Informer<Pod>;
  private readonly claims: Informer<ResourceClaim>;
  private readonly slices: Lister<ResourceSlice>;
  /** Uids of pods by the uid of the rule, so that a retry counts once. */
  private readonly evicted = new Map<string, Set<string>>();

  constructor(
    informers: Informers,
    private readonly clock: Clock,
  ) {
    this.rules = informers.for(DeviceTaintRule);
    this.pods = informers.for(Pod);
    this.claims = informers.for(ResourceClaim);
    this.slices = informers.for(ResourceSlice).lister;
  }

  /** Enqueues the pods that a rule affects, and the rules whose status may change. */
  start(enqueue: (key: ObjectKey) => void, signal: AbortSignal): void {
    const enqueueRules = () => {
      for (const rule of this.rules.lister.list()) enqueue(keyOf(rule));
    };
    const subscriptions = [
      this.rules.onChange(({ previous, current }) => {
        if (current === undefined) this.evicted.delete(previous?.metadata.uid ?? '');
        else if (semanticEqual(previous?.spec, current.spec)) enqueue(keyOf(current));
        else for (const object of [current, ...this.podsOf(current)]) enqueue(keyOf(object));
      }),
      this.claims.onChange(enqueueRules),
      this.pods.onChange(({ previous }) => {
        if (previous && resourceClaimsOfPod(previous).length > 0) enqueueRules();
      }),
    ];
    for (const subscription of subscriptions) signal.addEventListener('abort', () => void subscription.stop());
  }

  taintsOf(device: GivenDevice): Taint[] {
    return taintsByRules(this.rules.lister.list(), device);
  }

  noteEviction(pod: Pod): void {
    for (const rule of this.rules.lister.list()) {
      if (rule.spec.taint.effect !== 'NoExecute' || !this.wouldEvict(rule, pod)) continue;
      const { uid } = rule.metadata;
      this.evicted.set(uid, (this.evicted.get(uid) ?? new Set<string>()).add(pod.metadata.uid));
    }
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const rule = this.rules.lister.get(key);
    if (rule === undefined) return done();
    const now = this.clock.now();
    const condition = {
      ...evictionCondition(rule.spec.taint.effect, this.impactOf(rule)),
      observedGeneration: rule.metadata.generation,
      lastTransitionTime: formatTime(now),
    };
    const status = { conditions: withCondition(rule.status.conditions, condition, now) };
    if (!semanticEqual(status, rule.status)) await api.updateStatus(DeviceTaintRule, { ...rule, status });
    return done();
  }

  private impactOf(rule: DeviceTaintRule): RuleImpact {
    const published = this.slices
      .list()
      .flatMap(({ spec: { driver, pool, devices = [] } }) =>
        devices.map(({ name }) => ({ driver, pool: pool.name, device: name })),
      );
    const selected = (devices: typeof published) => devices.flatMap((device) => taintsByRules([rule], device)).length;
    return {
      pods: this.podsOf(rule),
      evictedPods: this.evicted.get(rule.metadata.uid)?.size ?? 0,
      publishedDevices: selected(published),
      allocatedDevices: selected(this.claims.lister.list().flatMap(devicesOfClaim)),
    };
  }

  private podsOf(rule: DeviceTaintRule): Pod[] {
    const pods = this.claims.lister
      .list()
      .flatMap(podsOfClaim)
      .flatMap((key) => this.pods.lister.get(key) ?? []);
    return [...new Set(pods)].filter(
      (pod) => pod.spec.nodeName && !pod.metadata.deletionTimestamp && this.wouldEvict(rule, pod),
    );
  }

  private wouldEvict(rule: DeviceTaintRule, pod: Pod): boolean {
    return devicesOfPod(pod, this.claims.lister).some((device) => {
      const taints = taintsByRules([rule], device).map((taint) => ({ ...taint, effect: 'NoExecute' }));
      return planDeviceEviction(device, taints, this.clock.now()).kind !== 'stay';
    });
  }
}
