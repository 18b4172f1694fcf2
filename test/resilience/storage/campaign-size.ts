const fewFaults = 8;

/** `ORRERY_SEED`, or the commit's. The same seed makes the same faults, not the same run: processes and the kernel have a will of their own. */
export function campaignSeed(): number {
  return Number(process.env.ORRERY_SEED ?? process.env.ORRERY_TEST_SEED);
}

/** Kills, or other faults: `ORRERY_RUNS`, or few. */
export const faultsCount = Number(process.env.ORRERY_RUNS ?? fewFaults);
