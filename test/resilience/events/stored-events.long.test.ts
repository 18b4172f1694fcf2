/** @needs root, nats-server, prlimit */
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { campaignSeed } from '../storage/campaign-size.ts';
import { EventCampaign } from './event-campaign.ts';
import { planEventFaults } from './event-faults.ts';

jest.setTimeout(1_200_000);

const seeds = Array.from({ length: Number(process.env.ORRERY_RUNS ?? 30) }, (_, run) => campaignSeed() + run);

describe.each(['ha', 'single'] as const)('on the %s topology', (topology) => {
  let campaign: EventCampaign;
  beforeAll(() => {
    campaign = new EventCampaign(topology);
    return campaign.create();
  });
  afterAll(() => campaign.remove());

  it.each(seeds)('every acknowledged event is delivered under the faults of seed %i', async (seed) => {
    expect(await campaign.run(planEventFaults(seed, campaign.servers))).toEqual([]);
  });
});
