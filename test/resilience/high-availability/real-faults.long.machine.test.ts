import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { campaignSeed } from '../storage/campaign-size.ts';
import { runCampaign } from './campaign/campaign.ts';
import { plannedByEnvironment } from './campaign/fault-plan.ts';
import { HaCluster } from './campaign/ha-cluster.ts';

const { seed, faults } = plannedByEnvironment({ seed: campaignSeed(), count: 200 });
const cluster = new HaCluster();

beforeAll(() => cluster.create(), 180_000);
afterAll(() => cluster.remove(), 120_000);

it(
  `--topology ha recovers from ${faults.length} real faults of seed ${seed}, loses nothing and reports its health truly`,
  async () => {
    expect(await runCampaign(cluster, faults)).toEqual([]);
    await cluster.processes.runsNewDeployment('after-faults');
  },
  300_000 + faults.length * 30_000,
);
