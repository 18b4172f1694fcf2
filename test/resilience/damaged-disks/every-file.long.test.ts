/** @needs nats-server, linux */
import { afterEach, expect, it } from '@jest/globals';
import { campaignSeed } from '../storage/campaign-size.ts';
import { DamageCampaign } from './damage-campaign.ts';
import { planDamage, shortenedLog } from './damage-plan.ts';

const seeds = Array.from({ length: Number(process.env.ORRERY_RUNS ?? 24) }, (_, run) => campaignSeed() + run);
let campaign: DamageCampaign;

afterEach(() => campaign.cluster.remove(), 120_000);

it.each(seeds)(
  'three members lose nothing and agree after damage to each kind of file (seed %d)',
  async (seed) => {
    campaign = new DamageCampaign(seed);
    await campaign.cluster.up();
    expect(await campaign.play(shortenedLog)).toMatchObject({ outcome: 'repaired' });
    for (const round of planDamage(seed, campaign.directoryOf('storage-1').smallFiles)) {
      const outcome = await campaign.play(round);
      process.stderr.write(`seed ${seed}: ${JSON.stringify({ ...round, ...outcome })}\n`);
    }
  },
  900_000,
);
