import { fileURLToPath } from 'node:url';
import type { SeedOrder, SeedReport } from './seed-report.ts';
import { withWorkers } from './worker-process.driver.ts';

const runMsMax = 240_000;
const file = fileURLToPath(import.meta.url.replace('seed-workers', 'seed-worker'));

function failed({ seed }: SeedOrder, violation: string, isCrash: boolean): SeedReport {
  const nothing = { digest: '', story: [], simulatedMs: 0, operations: 0, answered: 0, revisions: 0, faults: 0 };
  return { seed, violation, isCrash, ...nothing, undecided: 0, damages: [], repairs: 0, cpuMs: 0 };
}

export interface CampaignOptions {
  readonly seeds: Iterable<number>;
  readonly safetyMs: number;
  /** Worker processes at a time. */
  readonly jobs: number;
  readonly mutation?: string;
  readonly report: (report: SeedReport) => void;
  /** Ends the campaign after the first failure. */
  readonly stopAtFailure: boolean;
}

/** Lives all seeds, several at a time. Leaves no process behind. */
export async function runCampaign(options: CampaignOptions): Promise<void> {
  const { safetyMs, jobs, mutation, report, stopAtFailure } = options;
  const seeds = options.seeds[Symbol.iterator]();
  let isOver = false;
  await withWorkers(
    { file, args: mutation === undefined ? [] : [mutation], runMsMax, failed },
    jobs,
    async (worker) => {
      for (let next = seeds.next(); !next.done && !isOver; next = isOver ? next : seeds.next()) {
        const result = await worker.run({ seed: next.value, safetyMs });
        if (isOver) return;
        report(result);
        if (stopAtFailure && result.violation !== undefined) isOver = true;
      }
    },
  );
}
