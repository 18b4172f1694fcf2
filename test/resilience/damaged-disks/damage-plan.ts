import { type DamageKind, damageKinds, SeededRandom } from '@orrery/runtime';
import { shuffled } from '../faults/shuffled.ts';
import type { MemberDirectory } from './member-directory.ts';

/**
 * What a third member does, which misses the last writes unless it is `healthy`. With `down` it starts after the damaged one. With `behind` the two start
 * together, and the only member with an intact copy of those writes starts last.
 */
const thirdMembers = ['healthy', 'down', 'behind'] as const;

/** Where these files are in the sorted lists of a member that has several. */
const largeFiles: Record<string, (directory: MemberDirectory) => string | undefined> = {
  'the last segment': ({ segments }) => segments.at(-1),
  'an earlier segment': ({ segments }) => segments.at(-2),
  'the newest snapshot': ({ snapshots }) => snapshots.at(-1),
  'the older snapshot': ({ snapshots }) => snapshots.at(-2),
};

export interface DamageRound {
  /** A key of `largeFiles`, or the path of a small file. */
  readonly file: string;
  /** A number: so many bytes are cut off the end of its data. */
  readonly damage: DamageKind | number;
  readonly victim: 'leader' | 'follower';
  readonly end: 'SIGKILL' | 'SIGTERM';
  readonly third: (typeof thirdMembers)[number];
}

/** Plain Raft loses writes here: the shortened log looks like a torn write, and its member elects the one that is behind. */
export const shortenedLog: DamageRound = {
  file: 'the last segment',
  damage: 6_000,
  victim: 'follower',
  end: 'SIGTERM',
  third: 'behind',
};

/** One round for each kind of file. Any 24 consecutive seeds give each file each damage, after each signal and beside each third member. */
export function planDamage(seed: number, smallFiles: readonly string[]): DamageRound[] {
  const random = new SeededRandom(seed);
  const rounds = [...Object.keys(largeFiles), ...smallFiles].map((file, index): DamageRound => {
    const turn = seed + 5 * index;
    return {
      file,
      damage: damageKinds[turn % damageKinds.length] ?? 'flip',
      third: thirdMembers[turn % thirdMembers.length] ?? 'healthy',
      end: Math.floor(turn / 4) % 2 === 0 ? 'SIGKILL' : 'SIGTERM',
      victim: random.integer(2) === 0 ? 'leader' : 'follower',
    };
  });
  return shuffled(rounds, random);
}

export function needsSnapshots({ file }: DamageRound): boolean {
  return Object.hasOwn(largeFiles, file) && file !== 'the last segment';
}

export function pathOf({ file }: DamageRound, directory: MemberDirectory): string {
  const path = Object.hasOwn(largeFiles, file) ? largeFiles[file]?.(directory) : file;
  if (path === undefined) throw new Error(`${directory.root} lacks ${file}`);
  return path;
}
