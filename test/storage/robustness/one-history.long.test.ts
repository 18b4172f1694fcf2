/** @needs linux, go, nats-server */
import { beforeAll, expect, it } from '@jest/globals';
import { campaignSeed } from '../../resilience/storage/campaign-size.ts';
import { boundedScenarioOf, runHistory, scenarioText } from './history.ts';
import { trafficProgram } from './traffic.ts';

const scenario = boundedScenarioOf(campaignSeed());

beforeAll(trafficProgram, 1_200_000);

it(`passes etcd's validators with ${scenarioText(scenario)}`, async () => {
  expect(await runHistory(scenario)).toMatchObject({ outcome: 'passed', reason: '' });
}, 600_000);
