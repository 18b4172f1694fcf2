import { invariant, SeededRandom } from '@orrery/runtime';

/** Seeded choices. A script must not let a response decide how many it makes, or the servers get different requests. */
export class Dice extends SeededRandom {
  pick<T>(items: readonly T[]): T {
    invariant(items.length > 0, 'nothing to pick from');
    return items[this.integer(items.length)] as T;
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  /** Up to `count` different items, in random order. */
  sample<T>(items: readonly T[], count: number): T[] {
    const rest = [...items];
    return Array.from(
      { length: Math.min(count, rest.length) },
      () => rest.splice(this.integer(rest.length), 1)[0] as T,
    );
  }
}
