import type { Pod } from '@orrery/api/objects';
import type { Subscription } from '@orrery/bus';
import type { Informer } from '@orrery/client';
import type { Milliseconds } from '@orrery/runtime';
import { signals } from '../configuration/eviction-policy.ts';
import type { NodeRegistration } from '../node/node-registration.ts';
import type { PodFailure } from '../pod-lifecycle/pod-failure.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { PodWorkers } from '../pod-workers/pod-workers.ts';
import { Alarm } from '../timing/alarm.ts';
import { waitAtMost } from '../timing/wait-at-most.ts';
import type { ConsumptionMeter } from './consumption-meter.ts';
import { evictionMessage, evictionOrder, hasStorageLimit, storageExcess } from './plan-eviction.ts';
import { type Need, PressureGauge } from './pressure-gauge.ts';

export interface EvictionParts {
  readonly meter: ConsumptionMeter;
  readonly pods: Informer<Pod>;
  readonly workers: PodWorkers;
  readonly registration: NodeRegistration;
  removeUnusedImages(): Promise<unknown>;
}

const interval: Milliseconds = 10_000;
/** A pod that does not go in this time after its grace period keeps no other from being evicted. */
const cleanupTimeout: Milliseconds = 30_000;

/** Evicts pods that pass their limits of storage, and one pod at a time while the node is in need. Sleeps while there is no threshold and no such limit. */
export class Evictions {
  private readonly gauge: PressureGauge;
  private readonly alarm: Alarm;
  private readonly stopping = new AbortController();
  private subscription: Subscription | undefined;
  private looking: Promise<void> | undefined;

  constructor(
    private readonly context: NodeContext,
    private readonly parts: EvictionParts,
  ) {
    this.gauge = new PressureGauge(context.policy.eviction);
    this.alarm = new Alarm(context.execution.usageTime?.(context.host) ?? context.host, () => {
      this.looking ??= this.look().finally(() => {
        this.looking = undefined;
      });
    });
  }

  start(): void {
    if (this.hasThresholds) this.alarm.after(interval);
    else {
      this.subscription = this.parts.pods.onChange(({ current }) => {
        if (current && hasStorageLimit(current)) this.alarm.after(interval);
      });
    }
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    this.alarm.stop();
    await this.subscription?.stop();
    await this.looking;
  }

  private get hasThresholds(): boolean {
    return this.context.policy.eviction.thresholds.length > 0;
  }

  private async look(): Promise<void> {
    try {
      await this.enforceLimits();
      const evicted = new Set<string>();
      while (this.hasThresholds && !this.stopping.signal.aborted && (await this.relieve(evicted)));
    } catch (error) {
      this.context.host.logger.warn('resources of the node not checked', { error });
    }
    // Grace periods run only under pressure.
    const routine = this.context.state.pressures.length === 0 ? { period: interval } : undefined;
    if (this.hasThresholds || this.parts.workers.active().some(hasStorageLimit)) this.alarm.after(interval, routine);
  }

  private async enforceLimits(): Promise<void> {
    const limited = this.parts.workers.active().filter(hasStorageLimit);
    if (limited.length === 0) return;
    const evictions = (await this.parts.meter.consumption(limited, true)).map((consumption) => {
      const message = storageExcess(consumption);
      return message && this.evict(consumption.pod, 'ephemeralpodfs.limit', { message });
    });
    await Promise.all(evictions);
  }

  /** True when a pod has been evicted, and its uid noted. Garbage goes before pods do. */
  private async relieve(evicted: Set<string>): Promise<boolean> {
    const { meter, workers, registration } = this.parts;
    const need = await this.need();
    if (!need) return false;
    const { resource, condition } = signals[need.signal];
    registration.event('Warning', 'EvictionThresholdMet', `Attempting to reclaim ${resource}`);
    const isOfDisk = condition === 'DiskPressure';
    if (isOfDisk) {
      await this.collectGarbage().catch((error: unknown) =>
        this.context.host.logger.warn('disk not reclaimed', { error }),
      );
      if ((await this.need())?.signal !== need.signal) return false;
    }
    const others = workers.active().filter(({ metadata }) => !evicted.has(metadata.uid));
    const [victim] = evictionOrder(await meter.consumption(others, isOfDisk), resource);
    if (!victim) return false;
    evicted.add(victim.pod.metadata.uid);
    const graceSecondsMax = need.graceMs > 0 ? this.context.policy.eviction.podGraceSecondsMax : 0;
    await this.evict(victim.pod, need.signal, {
      message: evictionMessage(victim, need),
      graceSecondsMax,
      isDisruption: true,
    });
    return true;
  }

  private async collectGarbage(): Promise<void> {
    await this.parts.workers.discardEnded();
    await this.parts.removeUnusedImages();
  }

  private async need(): Promise<Need | undefined> {
    const { state, host } = this.context;
    const { pressures, need } = this.gauge.observe(await this.parts.meter.supplies(), host.clock.now());
    if (pressures.join() !== state.pressures.join()) {
      state.pressures = pressures;
      this.parts.registration.refresh();
    }
    return need;
  }

  private async evict(pod: Pod, signal: string, failure: Omit<PodFailure, 'reason'>): Promise<void> {
    const graceSecondsMax = failure.graceSecondsMax || 1;
    this.context.events.event(pod, 'Warning', 'Evicted', failure.message);
    this.context.counters.podEvicted(signal);
    const ended = this.parts.workers.fail(pod, { ...failure, reason: 'Evicted', graceSecondsMax });
    await waitAtMost(this.context.host.timers, graceSecondsMax * 1000 + cleanupTimeout, ended, this.stopping.signal);
  }
}
