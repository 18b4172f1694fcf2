import { describe, expect, it } from '@jest/globals';
import { repetitions, share } from '../../../../tools/test/variations.ts';
import { clusterMutations } from '../mutations/cluster-mutations.ts';
import type { ClusterCampaign } from './cluster-order.ts';
import { findPlantedBugs } from './find-planted-bugs.ts';
import { runClusterSeeds } from './run-cluster-seeds.ts';

/** Other seeds: `SIM_FROM=123 SIM_SEEDS=5`. */
const from = Number(process.env.SIM_FROM ?? process.env.ORRERY_TEST_SEED);
const count = Number(process.env.SIM_SEEDS ?? repetitions(1, 5));
const timeoutMs = 30 * 60_000;

async function outputOf(run: (campaign: ClusterCampaign) => Promise<boolean>, seeds: { from: number; count: number }) {
  const lines: string[] = [];
  const passed = await run({ ...seeds, jobs: 1, say: (line) => lines.push(line) });
  return { passed, text: lines.join('\n') };
}

describe('the cluster simulator', () => {
  it(
    `passes the seeds ${from} to ${from + count - 1}`,
    async () => {
      const { passed, text } = await outputOf(runClusterSeeds, { from, count });
      expect(text).toMatch(/: 0 failed;.* s of CPU a seed, \d+ seeds an hour$/);
      expect(passed).toBe(true);
    },
    timeoutMs,
  );

  it(
    'finds each planted bug with the check that is meant for it',
    async () => {
      const planted = share(clusterMutations, 1);
      const { passed, text } = await outputOf((campaign) => findPlantedBugs(campaign, planted), {
        from: 1,
        count: 200,
      });
      expect(clusterMutations).toHaveLength(30);
      expect(text).toContain(`${planted.length} of ${planted.length} planted bugs found`);
      expect(passed).toBe(true);
    },
    timeoutMs,
  );
});
