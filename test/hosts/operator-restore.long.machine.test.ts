/** @needs go, haproxy, curl, mkfs.ext4, losetup, perl */
import { expect, it } from '@jest/globals';
import { OperatorCampaign } from './operator/operator-campaign.ts';

process.env.ORRERY_BUILD ??= 'checkout';

it('an operator who changes the specification, restores on the wrong host and takes one further step loses nothing', async () => {
  const campaign = new OperatorCampaign((Number(process.env.ORRERY_TEST_SEED ?? 0) % 20) + 1);
  expect(await campaign.run(['change', 'restore', undefined])).toHaveLength(3);
}, 900_000);
