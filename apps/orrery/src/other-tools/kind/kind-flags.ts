import { fieldsKeptBy, UsageError } from '@orrery/cluster/basics';
import type { Flags, Values } from '../../command-line/command.ts';
import { oneOf } from '../../command-line/option-values.ts';
import { localBinaryFlags } from '../../options/local-binary-flags.ts';
import type { GivenFlags } from '../../options/remembered-flags.ts';
import { driverFlags, flagsOfFields } from '../../options/up-flags.ts';

/** The flags of `up` that the executable applies to each cluster. Nodes and ports come from kind's config. */
export const scriptFlags = {
  ...flagsOfFields(fieldsKeptBy('kind')),
  'kubernetes-version': { value: 'VERSION', about: 'overrides the version of the node image' },
  driver: { ...driverFlags.driver, about: 'docker: each cluster runs in one Docker container, with real containers' },
  'driver-image': {
    ...driverFlags['driver-image'],
    about: 'a ready image for --driver docker (default: one built on first use)',
  },
} satisfies Flags;

export const kindFlags = { ...localBinaryFlags, ...scriptFlags } satisfies Flags;

/** What `orrery kind` was given for each of its clusters. */
export type ScriptFlags = GivenFlags & Partial<Values<typeof scriptFlags>>;

/** Only the flag counts, not `ORRERY_DRIVER`: the executable must do the same in every environment. Throws `UsageError`. */
export function usesDocker({ driver = 'native', 'driver-image': image }: ScriptFlags): boolean {
  if (oneOf('driver', driver, ['native', 'docker']) === 'docker') return true;
  if (image !== undefined) throw new UsageError('--driver-image needs --driver docker');
  return false;
}
