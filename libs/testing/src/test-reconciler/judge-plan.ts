import { type Chance, exactly, type FaultPlan } from '../trials/fault-plan.ts';
import { shrink } from '../trials/shrink.ts';
import { faultsAtRest } from './fault-plans.ts';
import type { TrialOptions } from './trial.ts';
import type { TrialRecord } from './trial-record.ts';

/** Trials that are spent on making a story shorter. */
const shrinkTrialsMax = 30;
/** Faults of one plan that are left out because they destroy a generated value. The next one counts as a finding. */
const sparedMax = 50;

export type Run = (plan: FaultPlan, options?: TrialOptions) => Promise<TrialRecord>;

/** The plan's trial if it passes, else the shortest one that fails in the same way. Faults that only destroy a generated value are left out. */
export async function judgePlan(plan: FaultPlan, run: Run): Promise<TrialRecord> {
  const spared: Chance[] = [];
  for (;;) {
    const isSpared = exactly('spared', spared).strikes;
    const record = await run({ name: plan.name, strikes: (chance) => plan.strikes(chance) && !isSpared(chance) });
    if (record.finding === undefined) return record;
    const shortest = await shrunk(record, run);
    if (spared.length >= sparedMax || !(await missesGeneratedValue(shortest, run))) return shortest;
    spared.push(...shortest.struck);
  }
}

function shrunk(first: TrialRecord, run: Run): Promise<TrialRecord> {
  return shrink(first, {
    trialsMax: shrinkTrialsMax,
    partsOf: ({ struck }) => struck,
    async retry(chances) {
      const record = await run(exactly('shrinking', chances));
      return record.finding?.headline === first.finding?.headline ? record : undefined;
    },
  });
}

/**
 * A test that remembers a password or a uid fails when that is deleted, whatever the controller does. It passes if the same faults strike before it has
 * seen the value; a real bug fails either way.
 */
async function missesGeneratedValue({ struck, checkTimes }: TrialRecord, run: Run): Promise<boolean> {
  if (struck.some(({ fault }) => fault === 'delete-namespace')) return false;
  if (struck.length === 0 || !struck.every(({ fault }) => faultsAtRest.includes(fault))) return false;
  const unobserved = new Map(struck.map(({ step }) => [step, checkTimes.get(step) ?? 0]));
  const record = await run(exactly('unobserved', struck), { unobserved });
  return record.finding === undefined && record.struck.length === struck.length;
}
