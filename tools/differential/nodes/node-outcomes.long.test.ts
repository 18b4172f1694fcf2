/** @needs nats-server */
import { it } from '@jest/globals';
import { all, batches, constant, expectAgreement } from './node-outcomes.fixture.ts';
import { runInProcesses } from './sides/processes-side.ts';

// In real time, and mostly idle.
it.concurrent.each(batches([...constant, ...all]))(
  'simulated pods end the same way with --processes: batch %d',
  async (_, scenarios) => expectAgreement(scenarios, await runInProcesses(scenarios)),
  900_000,
);
