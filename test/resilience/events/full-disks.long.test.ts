/** @needs root, nats-server, prlimit */
import { expect, it } from '@jest/globals';
import { campaignSeed } from '../storage/campaign-size.ts';
import { EventCampaign } from './event-campaign.ts';
import { type EventFault, planEventFaults } from './event-faults.ts';

const seed = campaignSeed();

it.each(['ha', 'single'] as const)(
  'on the %s topology, every acknowledged event is delivered after all disks were full, and one more fault',
  async (topology) => {
    const campaign = new EventCampaign(topology);
    const { servers } = campaign;
    const allFull: EventFault = { kind: seed % 2 ? 'disk-full' : 'no-space', servers, durationMs: 5_000 };
    try {
      await campaign.create();
      expect(await campaign.run([allFull, ...planEventFaults(seed, servers).slice(0, 1)])).toEqual([]);
    } finally {
      await campaign.remove();
    }
  },
  900_000,
);
