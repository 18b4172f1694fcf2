import { expect, it } from '@jest/globals';
import { run, succeeded } from '../support/orrery-command.ts';

const rounds = 3;

it('a cluster keeps no object of deleted applications once its histories have expired', async () => {
  const args = ['--expose-gc', 'test/cluster/churn.fixture.mjs', String(rounds)];
  const left: number[] = JSON.parse(succeeded(await run(process.execPath, args)));
  // A cache may hold on to the last object that it has seen.
  expect(left.filter((round) => round !== rounds)).toEqual([]);
}, 130_000);
