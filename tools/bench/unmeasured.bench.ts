import type { Benchmark, Figure } from './report/figure.ts';
import { standingTargets } from './report/standing-targets.ts';

const figures: readonly Omit<Figure, 'value'>[] = [
  {
    name: 'failover',
    unit: 's',
    target: standingTargets.failoverSeconds,
    note: 'see docs/high-availability.md for its test',
  },
];

export const unmeasured: Benchmark = {
  name: 'unmeasured',
  about: 'the targets that no benchmark measures',
  run: () => Promise.resolve(figures.map((figure) => ({ ...figure, value: undefined }))),
};
