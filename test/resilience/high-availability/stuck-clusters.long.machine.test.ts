/** @ordered */
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { share } from '../../../tools/test/variations.ts';
import { runCampaign } from './campaign/campaign.ts';
import { type Fault, plannedByEnvironment } from './campaign/fault-plan.ts';
import { HaCluster } from './campaign/ha-cluster.ts';

jest.setTimeout(600_000);

const { seed, faults } = plannedByEnvironment({ seed: 1, count: 8 });
const chosen = process.env.ORRERY_RUNS === undefined ? share(faults, 3) : faults;
const downUp: Fault = { kind: 'down-up', service: 'cluster', target: 'all' };

/** What once left a cluster stuck. */
const regressions: [string, Fault[]][] = [
  ["a full disk under storage's leader", [{ kind: 'disk-full', service: 'storage', target: 'leader' }]],
  ["a NATS server's full disk", [{ kind: 'disk-full', service: 'nats', target: 'follower', holdMs: 7_000 }]],
  [
    'a rolling restart of storage and NATS, kills of NATS servers that get little CPU, then down and up',
    [
      { kind: 'rolling-restart', service: 'storage', target: 'all' },
      { kind: 'rolling-restart', service: 'nats', target: 'all' },
      { kind: 'starve-and-kill', service: 'nats', target: 'all' },
      downUp,
    ],
  ],
];

describe('--topology ha recovers, loses nothing and reports its health truly', () => {
  const cluster = new HaCluster();
  beforeAll(() => cluster.create());
  afterAll(() => cluster.remove());

  it(`under ${chosen.length} of ${faults.length} real faults of seed ${seed}`, async () => {
    expect(await runCampaign(cluster, chosen)).toEqual([]);
  });

  it.each(regressions)('after %s [1 of regressions]', async (_, regression) => {
    expect(await runCampaign(cluster, regression)).toEqual([]);
  });

  it('and then rolls out a Deployment', () => cluster.processes.runsNewDeployment('after-faults'));
});
