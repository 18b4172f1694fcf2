import { UsageError } from '@orrery/cluster/basics';
import type { Flags, Values } from '../../command-line/command.ts';
import { listed, wholeNumber } from '../../command-line/option-values.ts';
import { bumpRevision } from '../../data-directory/revision-bump.ts';

export interface RestoreChoices {
  /** All members of the new cluster. */
  readonly members: readonly string[];
  /** Only this one is made, in the data folder itself. Absent: all, each where `orrery up` looks for it. */
  readonly member?: string;
  readonly bumpRevision: number;
  readonly skipHashCheck: boolean;
}

export const backupFlags = {
  'from-member': {
    value: 'NAME',
    about: "read this member's directory while the cluster is stopped; it needs no quorum",
  },
} satisfies Flags;

export const snapshotFlags = { 'skip-hash-check': { about: 'accept a database without a checksum' } } satisfies Flags;

export const restoreFlags = {
  members: { value: 'LIST', default: 'storage-1', about: 'all members of the new cluster' },
  member: { value: 'NAME', about: 'restore only this member, into the --data directory' },
  'bump-revision': {
    value: 'N',
    default: String(bumpRevision),
    about: 'skip this many revisions, which the old cluster may have used; 0 continues with the next one',
  },
  ...snapshotFlags,
} satisfies Flags;

/** Leaves room for a thousand restores before revisions get beyond what a number counts exactly. */
const BUMP_REVISION_MAX = 1_000_000_000_000;

/** Throws `UsageError`. */
export function restoreChoices(values: Values<typeof restoreFlags>): RestoreChoices {
  const members = listed(values.members);
  if (members.length === 0 || new Set(members).size < members.length) {
    throw new UsageError(`--members must be different names, not "${values.members}"`);
  }
  const { member } = values;
  if (member !== undefined && !members.includes(member)) {
    throw new UsageError(`--member must be one of --members ${members.join()}, not "${member}"`);
  }
  const bump = wholeNumber('bump-revision', values['bump-revision'], 0, BUMP_REVISION_MAX);
  return {
    members,
    ...(member !== undefined && { member }),
    bumpRevision: bump,
    skipHashCheck: values['skip-hash-check'],
  };
}
