/** @needs nats-server, go */
import { describe, it, jest } from '@jest/globals';
import { builtNatsServer } from '../../hosts/harness/nats-server.ts';
import { campaignSeed } from '../storage/campaign-size.ts';
import { planDamage, runDamage } from './damage-campaign.ts';

jest.setTimeout(1_200_000);

const plans = Array.from({ length: Number(process.env.ORRERY_RUNS ?? 24) }, (_, run) =>
  planDamage(campaignSeed() + run),
);

describe.each([
  ['on PATH', undefined],
  ['2.10.27', '2.10.27'],
  ['2.15.4', '2.15.4'],
])('with nats-server %s, every acknowledged event is delivered', (_, version) => {
  it.concurrent.each(plans)('seed $seed: $damageKind in blocks and $fileKind, while $situation', async (plan) => {
    await runDamage(plan, version && (await builtNatsServer(version)));
  });
});
