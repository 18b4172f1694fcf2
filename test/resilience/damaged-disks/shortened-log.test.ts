/** @needs nats-server, linux */
import { afterAll, expect, it } from '@jest/globals';
import { campaignSeed } from '../storage/campaign-size.ts';
import { DamageCampaign } from './damage-campaign.ts';
import { shortenedLog } from './damage-plan.ts';

const campaign = new DamageCampaign(campaignSeed());

afterAll(() => campaign.cluster.remove(), 120_000);

it('a member with a shortened WAL does not elect one that is behind, and is repaired when the old leader is back', async () => {
  await campaign.cluster.up();
  expect(await campaign.play(shortenedLog)).toMatchObject({ outcome: 'repaired' });
}, 300_000);
