import { expect, it } from '@jest/globals';
import { ratioFigure } from './figure.ts';
import { standingTargets } from './standing-targets.ts';
import { markdownTable } from './tables.ts';

it.each([
  [1_000, '| 0.2 | × | ≤ 0.25 | yes |'],
  [400, '| 0.5 | × | ≤ 0.25 | no |'],
  [undefined, '| not measured | × | ≤ 0.25 |  |'],
])('reports 200 ms against an upstream of %s ms', (upstreamMs, row) => {
  const [ours, theirs] = [
    { name: 'ours', value: 200, unit: 'ms' },
    { name: 'upstream', value: upstreamMs, unit: 'ms' },
  ];
  const figure = { ...ratioFigure('start', ours, theirs), ...standingTargets.envtestStart };
  expect(markdownTable([{ benchmark: 'test-cluster', figures: [figure] }])).toContain(row);
});
