import type { Milliseconds } from '@orrery/runtime';
import {
  type EvictionPolicy,
  levelAmount,
  type Pressure,
  signals,
  type Threshold,
} from '../configuration/eviction-policy.ts';
import type { Supplies, Supply } from './pod-consumption.ts';

/** A threshold that is met, and what is left. */
export interface Need extends Threshold, Supply {}

/** Turns measurements, one after the other, into the node's conditions and the need to evict. */
export class PressureGauge {
  private readonly metSince = new Map<Threshold, Milliseconds>();
  private readonly lastSeen = new Map<Pressure, Milliseconds>();

  constructor(private readonly policy: EvictionPolicy) {}

  /** `need`: the most urgent threshold whose grace period is over. */
  observe(supplies: Supplies, now: Milliseconds): { pressures: Pressure[]; need: Need | undefined } {
    let need: Need | undefined;
    for (const threshold of this.policy.thresholds) {
      const supply = supplies[threshold.signal];
      const since = this.metSince.get(threshold) ?? now;
      const isDue = now - since >= threshold.graceMs;
      if (!supply || !isMet(threshold, supply, isDue && this.metSince.has(threshold))) {
        this.metSince.delete(threshold);
        continue;
      }
      this.metSince.set(threshold, since);
      this.lastSeen.set(signals[threshold.signal].condition, now);
      if (isDue) need ??= { ...threshold, ...supply };
    }
    const lasting = [...this.lastSeen].filter(([, at]) => now - at < this.policy.transitionMs);
    return { pressures: lasting.map(([pressure]) => pressure), need };
  }
}

function isMet({ level, reclaimMin }: Threshold, { available, capacity }: Supply, isReclaiming: boolean): boolean {
  return (
    available <
    levelAmount(level, capacity)
      .add(levelAmount(isReclaiming ? reclaimMin : 0, capacity))
      .toNumber()
  );
}
