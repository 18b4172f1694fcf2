import type { Benchmark, Figure } from './report/figure.ts';

const figures: readonly Omit<Figure, 'value'>[] = [
  { name: 'fork with 100 pods', unit: 'ms', target: { atMost: 200 }, note: 'not built' },
  { name: 'fork with 5,000 pods', unit: 'ms', target: { atMost: 1_000 }, note: 'not built' },
  { name: 'failover', unit: 's', target: { atMost: 3 }, note: 'see docs/high-availability.md for its test' },
];

export const unmeasured: Benchmark = {
  name: 'unmeasured',
  about: 'the targets that no benchmark measures',
  run: () => Promise.resolve(figures.map((figure) => ({ ...figure, value: undefined }))),
};
