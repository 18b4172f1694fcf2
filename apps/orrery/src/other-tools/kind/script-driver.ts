import { UsageError } from '@orrery/cluster/basics';
import type { Values } from '../../command-line/command.ts';
import { oneOf } from '../../command-line/option-values.ts';
import type { GivenFlags } from '../../options/remembered-flags.ts';
import type { scriptFlags } from './kind-flags.ts';

/** What `orrery kind` was given for each of its clusters. */
export type ScriptFlags = GivenFlags & Partial<Values<typeof scriptFlags>>;

/** Only the flag counts, not `ORRERY_DRIVER`: the executable must do the same in every environment. Throws `UsageError`. */
export function usesDocker({ driver = 'native', 'driver-image': image }: ScriptFlags): boolean {
  if (oneOf('driver', driver, ['native', 'docker']) === 'docker') return true;
  if (image !== undefined) throw new UsageError('--driver-image needs --driver docker');
  return false;
}
