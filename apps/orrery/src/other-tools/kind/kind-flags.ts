import { fieldsKeptBy } from '@orrery/cluster/basics';
import type { Flags } from '../../command-line/command.ts';
import { localBinaryFlags } from '../../options/local-binary-flags.ts';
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
