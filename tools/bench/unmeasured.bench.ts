import type { Benchmark } from './report/figure.ts';
import { standingTargets } from './report/standing-targets.ts';

const { npmTest, ci } = standingTargets;

export const unmeasured: Benchmark = {
  name: 'unmeasured',
  about: 'the targets that no benchmark measures',
  run: async () => [npmTest, ci].map((figure) => ({ ...figure, value: undefined })),
};
