import { backoffDelay, type Milliseconds, SmallMap } from '@orrery/runtime';

const delayMin: Milliseconds = 500;
const delayMax: Milliseconds = 10_000;

/** How long to wait before a step that failed is tried again: longer with every failure in a row. */
export class RetryDelays<Step extends string> {
  private readonly failures = new SmallMap<Step, number>();

  failed(step: Step): Milliseconds {
    const failures = (this.failures.get(step) ?? 0) + 1;
    this.failures.set(step, failures);
    return backoffDelay({ initialMs: delayMin, maxMs: delayMax }, failures - 1);
  }

  succeeded(step: Step): void {
    this.failures.delete(step);
  }
}
