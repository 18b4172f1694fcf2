import { hostPort } from '@orrery/api/routing';
import { BoundedMap } from '@orrery/runtime';
import type { RelayOrder, Target } from './relay-order.ts';

/** The client that was seen longest ago makes room for a new one. */
const clientsMax = 65_536;

/** Picks targets in turn; with affinity, a client's last one. */
export class Balancer {
  private targets: readonly Target[] = [];
  private known = new Set<string>();
  private affinityMs = 0;
  private turn = 0;
  private readonly clients = new BoundedMap<string, { target: Target; seenAt: number }>(clientsMax);

  /** `now`: a monotonic clock, in milliseconds. */
  constructor(private readonly now: () => number) {}

  configure({ targets, affinitySeconds }: Pick<RelayOrder, 'targets' | 'affinitySeconds'>): void {
    this.targets = targets;
    this.known = new Set(targets.map(hostPort));
    this.affinityMs = affinitySeconds * 1000;
  }

  has(target: Target): boolean {
    return this.known.has(hostPort(target));
  }

  pick(client: string): Target | undefined {
    const [last, now] = [this.clients.get(client), this.now()];
    const stays = last && now - last.seenAt < this.affinityMs && this.has(last.target);
    const target = stays ? last.target : this.targets[this.turn++ % this.targets.length];
    this.forget(client);
    if (target && this.affinityMs > 0) this.clients.set(client, { target, seenAt: now });
    return target;
  }

  forget(client: string): void {
    this.clients.delete(client);
  }
}
