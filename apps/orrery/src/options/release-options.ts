import type { ReleaseChoice } from '@orrery/api/basics';
import { specOfFlags } from '@orrery/cluster/basics';
import type { Values } from '../command-line/command.ts';
import type { releaseFlags } from './release-flags.ts';

/** Only what was asked for, with the version as `1.35`. Throws `UsageError`. */
export function releaseOptions(values: Partial<Values<typeof releaseFlags>>): ReleaseChoice {
  const { 'kubernetes-version': version, 'feature-gates': gates = [] } = values;
  return specOfFlags({ 'kubernetes-version': version, 'feature-gates': gates.length > 0 ? gates : undefined });
}
