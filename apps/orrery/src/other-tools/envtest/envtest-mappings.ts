import { UsageError } from '@orrery/cluster/basics';
import type { RunChoice } from '../../data-directory/run-choice-file.driver.ts';
import type { Components } from './presets.ts';

/** Throws `UsageError` where no pod could run the binaries. */
export function checkMappings({ mappings }: RunChoice, { nodes, addOns }: Components): void {
  if (mappings.length > 0 && (nodes === 0 || !addOns)) throw new UsageError('--run needs --preset full, with a node');
}
