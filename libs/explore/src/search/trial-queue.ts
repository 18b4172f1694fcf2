import type { TrialPlan } from '../plans/trial-plan.ts';
import type { TrialOutcome } from '../trial/trial-order.ts';
import { isInShard, type Shard } from './shard.ts';

/** In the order of their turns. The first three are the core plan. */
const tiers = ['first', 'suspect', 'core', 'further suspect', 'further screening', 'further fault', 'field'] as const;
export type Tier = (typeof tiers)[number];

export interface QueuedTrial {
  readonly plan: TrialPlan;
  readonly tier: Tier;
  /** Within its tier. Lists that are added later take turns with what is left of earlier ones. */
  readonly turn: number;
  /** May add further trials. The trial counts as open until this has resolved. */
  readonly onOutcome?: ((outcome: TrialOutcome) => void | Promise<void>) | undefined;
}

export function isCore({ tier }: QueuedTrial): boolean {
  return tiers.indexOf(tier) <= tiers.indexOf('core');
}

/** The trials of one shard. It grows while they run. */
export class TrialQueue {
  inOtherShards = 0;
  coreCount = 0;
  /** Waiting or running. */
  readonly open = new Set<QueuedTrial>();
  private waiting: QueuedTrial[] = [];
  private changed = Promise.withResolvers<void>();

  constructor(private readonly shard: Shard) {}

  add(tier: Tier, plans: readonly TrialPlan[], onOutcome?: QueuedTrial['onOutcome']): void {
    const own = plans.filter((plan) => isInShard(plan, this.shard));
    const first = this.waiting.find((one) => one.tier === tier)?.turn ?? 0;
    const added = own.map((plan, index) => ({ plan, tier, turn: first + index, onOutcome }));
    this.inOtherShards += plans.length - own.length;
    this.coreCount += added.filter(isCore).length;
    for (const one of added) this.open.add(one);
    this.waiting = [...this.waiting, ...added].sort(
      (a, b) => tiers.indexOf(a.tier) - tiers.indexOf(b.tier) || a.turn - b.turn,
    );
    this.notify();
  }

  take(): QueuedTrial | undefined {
    return this.waiting.shift();
  }

  done(trial: QueuedTrial): void {
    this.open.delete(trial);
    this.notify();
  }

  /** Resolves with false once no further trial will come. */
  async hasMore(): Promise<boolean> {
    while (this.waiting.length === 0 && this.open.size > 0) await this.changed.promise;
    return this.waiting.length > 0;
  }

  private notify(): void {
    this.changed.resolve();
    this.changed = Promise.withResolvers();
  }
}
