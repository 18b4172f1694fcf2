/** @needs linux, root, go, nats-server, mkfs.ext4, losetup, perl */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { campaignSeed } from '../../resilience/storage/campaign-size.ts';
import { scenarioOf, scenarioText } from './history.ts';
import { trafficProgram } from './traffic.ts';
import { print, untilConclusive } from './until-conclusive.ts';

const runs = Number(process.env.ORRERY_RUNS ?? 100);
const scenarios = Array.from({ length: runs }, (_, run) => scenarioOf(campaignSeed() + run));
const totals: Record<string, Record<string, number>> = {};

function add(heading: string, counts: Readonly<Record<string, number>>): void {
  const total = totals[heading] ?? {};
  for (const [name, count] of Object.entries(counts)) total[name] = (total[name] ?? 0) + count;
  totals[heading] = total;
}

beforeAll(trafficProgram, 1_200_000);
afterAll(() => print(JSON.stringify(totals, undefined, 2)));

it.each(scenarios.map((scenario) => [scenarioText(scenario), scenario] as const))(
  "passes etcd's validators with %s",
  async (_, scenario) => {
    const verdicts = await untilConclusive(scenario);
    for (const { outcome, isNarrowed, counts } of verdicts) {
      add('histories', { [outcome]: 1, narrowed: isNarrowed ? 1 : 0 });
      if (outcome !== 'passed' || counts === undefined) continue;
      const { unjudged, ...judged } = counts;
      add('passed by fault', { [scenario.fault]: 1 });
      add('passed by members', { [scenario.size]: 1 });
      add('passed by traffic', { [scenario.traffic]: 1 });
      add('judged', judged);
      add('unjudged reads', unjudged);
    }
    expect(verdicts.at(-1)).toMatchObject({ outcome: 'passed', reason: '' });
  },
  600_000,
);
