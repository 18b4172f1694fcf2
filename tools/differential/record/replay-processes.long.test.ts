/** @needs nats-server */
import { test } from '@jest/globals';
import { startOrreryProcesses } from '../run/orrery-processes.ts';
import { suites } from '../suites/suites.ts';
import { expectAgreement } from './replay.fixture.ts';
import { replay } from './replay.ts';

test.each([...suites])(
  "the suite $name gets kube-apiserver's recorded verdicts with --processes",
  async (suite) => expectAgreement(await replay(suite, 1, startOrreryProcesses)),
  900_000,
);
