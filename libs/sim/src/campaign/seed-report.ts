import type { StorageRun } from '../storage/run-storage.ts';

/** A `StorageRun` that can cross process borders. */
export interface SeedReport extends Omit<StorageRun, 'violation'> {
  /** Undefined: every promise was kept. */
  readonly violation: string | undefined;
  /** The process ended by itself, as when its modules cannot be loaded: no promise was put to the test. */
  readonly isCrash?: boolean;
  /** CPU time that the run cost. */
  readonly cpuMs: number;
}

/** What a worker is asked for. */
export interface SeedOrder {
  readonly seed: number;
  readonly safetyMs: number;
}

export function seedReport(run: StorageRun, cpuMs: number): SeedReport {
  const { violation, story, ...facts } = run;
  return {
    ...facts,
    violation: violation === undefined ? undefined : `${violation.message}\n${stackOf(violation)}`,
    story: violation === undefined ? [] : story,
    cpuMs,
  };
}

function stackOf(error: Error): string {
  return (error.stack ?? '')
    .split('\n')
    .filter((line) => /^\s+at /.test(line))
    .slice(0, 6)
    .join('\n');
}
