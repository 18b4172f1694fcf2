import { join } from 'node:path';

export const firstRelease = '3923541';
/** Its programs still run, and its running clusters are upgraded. It is also the baseline of `buf breaking`. */
export const lastRelease = '9e1c4cb3';
/** Their commits, oldest first. */
export const releases = [firstRelease, '602328a0', 'fef783f5', 'f18ee052', 'a5dd8dab', '320aacd4', lastRelease];

/** Whether `release` is `first` or a later one. */
export function isSince(release: string, first: string): boolean {
  return releases.indexOf(release) >= releases.indexOf(first);
}

/** The path of something that is kept of a release. */
export function keptOf(release: string, ...path: string[]): string {
  return join(import.meta.dirname, 'testdata', release, ...path);
}
