import type { Benchmark, Figure } from './report/figure.ts';

const figures: readonly Omit<Figure, 'value'>[] = [
  { name: 'memory per running pod, after compaction', unit: 'kB', target: { atMost: 40 } },
  { name: 'memory of 5,000 nodes with 150,000 pods', unit: 'GB', target: { atMost: 8 } },
  { name: 'virtual time against real time, three idle nodes', unit: '×', target: { atLeast: 1_000 } },
  { name: 'fork with 100 pods', unit: 'ms', target: { atMost: 200 }, note: 'not built' },
  { name: 'fork with 5,000 pods', unit: 'ms', target: { atMost: 1_000 }, note: 'not built' },
  { name: 'failover', unit: 's', target: { atMost: 3 }, note: 'see docs/high-availability.md for its test' },
];

export const unmeasured: Benchmark = {
  name: 'unmeasured',
  about: 'the targets that no benchmark measures',
  run: () => Promise.resolve(figures.map((figure) => ({ ...figure, value: undefined }))),
};
