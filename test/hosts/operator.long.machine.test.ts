/** @needs go, haproxy, curl, mkfs.ext4, losetup, perl */
import { expect, it } from '@jest/globals';
import { OperatorCampaign } from './operator/operator-campaign.ts';

const seeds =
  process.env.ORRERY_OPERATOR_SEEDS?.split(',').map(Number) ?? Array.from({ length: 20 }, (_, at) => at + 1);
const steps = Array.from({ length: 15 }, () => undefined);

it.each(seeds)(
  'an operator who follows each advice loses nothing in the steps of seed %i',
  async (seed) => {
    expect(await new OperatorCampaign(seed).run(steps)).toHaveLength(steps.length);
  },
  3_600_000,
);
