import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { startOrrery } from '../run/servers.ts';
import { suites } from '../suites/suites.ts';
import { recordDirectory } from './record.ts';
import { expectAgreement } from './replay.fixture.ts';
import { replay } from './replay.ts';

/** A run replays one of so many shares of each suite's scripts. */
const sharesCount = 20;

test.each([...suites])(
  "the suite $name gets kube-apiserver's recorded verdicts",
  async (suite) => expectAgreement(await replay(suite, sharesCount, startOrrery)),
  900_000,
);

test("the record leaves room for the controllers' in 2 MB", () => {
  const sizes = readdirSync(recordDirectory).map((name) => statSync(join(recordDirectory, name)).size);

  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(1_500_000);
});
