import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import type { Bench } from '../report/figure.ts';
import { alternatingRuns, type Workload } from './runs.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-bench-'));
const bench: Bench = { folder, profile: false, against: undefined, pairs: 1, progress: () => undefined };

afterAll(() => rmSync(folder, { recursive: true }));

/** The cost of a run is its position among `steps`. */
function logged(steps: string[]): Workload {
  return {
    about: 'a workload that logs its steps',
    async setUp(checkout, _, cleanUp) {
      if (checkout === 'broken') throw new Error('cannot set up');
      steps.push(`set up ${checkout}`);
      cleanUp.defer(() => void steps.push(`clean up ${checkout}`));
      return async () => ({ cpuSeconds: steps.push(checkout), seconds: 0, megabytes: 0 });
    },
  };
}

it('sets each checkout up once, lets each go first in turn, and keeps their costs apart', async () => {
  const steps: string[] = [];

  const costs = await alternatingRuns(logged(steps), ['a', 'b'], 3, bench);

  expect(steps).toEqual(['set up a', 'set up b', 'b', 'a', 'a', 'b', 'b', 'a', 'clean up b', 'clean up a']);
  expect(costs.map((own) => own.map(({ cpuSeconds }) => cpuSeconds))).toEqual([
    [4, 5, 8],
    [3, 6, 7],
  ]);
});

it('cleans up one checkout when the other cannot be set up', async () => {
  const steps: string[] = [];

  await expect(alternatingRuns(logged(steps), ['broken', 'a'], 1, bench)).rejects.toThrow('cannot set up');

  expect(steps).toEqual(['set up a', 'clean up a']);
});
