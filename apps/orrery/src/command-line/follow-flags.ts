import type { Flags, Values } from './command.ts';
import { wholeNumber } from './option-values.ts';

export const followFlags = {
  follow: { short: 'f', about: 'stream new lines until Ctrl-C' },
  tail: { value: 'N', about: 'start with the last N lines (default 1000; 10 with --follow)' },
} satisfies Flags;

export interface Following {
  readonly follow: boolean;
  /** How many lines of the past come first. */
  readonly tail: number;
}

export function following({ follow, tail = follow ? '10' : '1000' }: Values<typeof followFlags>): Following {
  return { follow, tail: wholeNumber('tail', tail, 0, 1_000_000) };
}
