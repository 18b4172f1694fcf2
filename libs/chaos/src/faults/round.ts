import type { Fault } from '../description/fault.ts';

/** One round of a fault that is to begin. */
export interface Round {
  readonly fault: Fault;
  /** Unique, and no prefix of another one. */
  readonly id: string;
  readonly seed: string;
  /** Of pods, unless the fault names one. */
  readonly namespace: string;
  /** Ends it early. */
  readonly signal: AbortSignal;
  warn(warning: string): void;
}
