/** @needs linux, go, nats-server */
import { beforeAll, expect, it } from '@jest/globals';
import { findMutation } from '../../../libs/sim/src/mutations/mutations.ts';
import { campaignSeed } from '../../resilience/storage/campaign-size.ts';
import { runHistory } from './history.ts';
import { trafficProgram } from './traffic.ts';
import { print } from './until-conclusive.ts';

/** Some of the bugs are races. */
const historiesMax = 20;

beforeAll(trafficProgram, 1_200_000);

it.each([
  ['header-after-read', 'clock-skew', /^linearization: Failure/],
  ['progress-before-cancellation', 'snapshot catch-up', /^watch: Failure: broke Reliable/],
  ['duplicate-applied-again', 'repeat', /^linearization: Failure/],
  ['watch-begins-late', 'compaction', /^watch: Failure: broke Resumable/],
] as const)(
  "etcd's validators reject the bug %s under %s",
  async (name, fault, reason) => {
    for (let history = 1; history <= historiesMax; history++) {
      const scenario = { seed: campaignSeed() + history, fault, size: 3, traffic: 'etcd-put' } as const;
      const verdict = await runHistory(scenario, findMutation(name));
      if (verdict.outcome !== 'rejected') continue;
      print(`${name}: history ${history} is rejected with ${verdict.reason.split('\n')[0]}`);
      expect(verdict.reason).toMatch(reason);
      return;
    }
    throw new Error(`none of ${historiesMax} histories was rejected`);
  },
  1_200_000,
);
