import type { Benchmark } from './report/figure.ts';
import { standingTargets } from './report/standing-targets.ts';

const { explorePlan, npmTest, ci } = standingTargets;

export const unmeasured: Benchmark = {
  name: 'unmeasured',
  about: 'the targets that no benchmark measures',
  run: async () => [explorePlan, npmTest, ci].map((figure) => ({ ...figure, value: undefined })),
};
