import type { LogPosition } from '../bus.ts';

/** The log consumers of one connection: what `Bus.consumedPosition` reports. */
export class LogConsumers {
  private readonly positions = new Set<() => LogPosition>();

  /** Counts a consumer until the returned function is called. `position`: it has received every matching entry up to there. */
  add(position: () => LogPosition): () => void {
    this.positions.add(position);
    return () => this.positions.delete(position);
  }

  /** Of the consumer that is furthest behind; `undefined` without any. */
  get lowestPosition(): LogPosition | undefined {
    return this.positions.size === 0 ? undefined : Math.min(...[...this.positions].map((position) => position()));
  }
}
