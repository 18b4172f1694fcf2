/** @needs linux, go, nats-server */
import { beforeAll, expect, it } from '@jest/globals';
import { campaignSeed } from '../../resilience/storage/campaign-size.ts';
import { scenarioOf, scenarioText } from './history.ts';
import { trafficProgram } from './traffic.ts';
import { untilConclusive } from './until-conclusive.ts';

const scenario = scenarioOf(campaignSeed());

beforeAll(trafficProgram, 1_200_000);

it(`passes etcd's validators with ${scenarioText(scenario)}`, async () => {
  expect((await untilConclusive(scenario)).at(-1)).toMatchObject({ outcome: 'passed', reason: '' });
}, 600_000);
