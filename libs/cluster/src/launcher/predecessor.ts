import type { FormerBroker } from '@orrery/nats-server';

/** The cluster of an earlier launcher, whose processes run on until an upgrade has replaced each of them. */
export interface Predecessor extends FormerBroker {
  /** The process of a unit; `undefined` where it has none any more. */
  processOf(unit: string): number | undefined;
  /** Ends the process of a unit in good order. */
  end(unit: string): Promise<void>;
  /** Ends all that is left. */
  endAll(): Promise<void>;
  /** Told of each unit that is healthy in the new version. */
  onReplaced(unit: string): void;
}
