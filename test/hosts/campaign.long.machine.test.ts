/** @needs go, haproxy, curl, mkfs.ext4, losetup, perl */
import { expect, it } from '@jest/globals';
import { Campaign } from './campaign/campaign.ts';
import { plannedRounds } from './campaign/plan.ts';
import { HostNetwork } from './harness/host-network.ts';

const timeoutMs = 3 * 3600_000;

it(
  'no acknowledged write or event is lost while each of five hosts loses power, is partitioned, reboots and is replaced',
  async () => {
    const rounds = plannedRounds();
    const { steps } = await new Campaign(new HostNetwork(5), (line) => process.stderr.write(`${line}\n`)).run(rounds);
    expect(steps).toMatchObject(rounds.flatMap((round) => round.steps.map((step) => ({ ...step }))));
  },
  timeoutMs,
);
