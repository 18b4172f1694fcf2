import { join } from 'node:path';

/** The only release with protocol version 1. */
export const firstRelease = '3923541';
/** The baseline of `buf breaking`, the upgrade test and the exported names. */
export const lastRelease = '320aacd4';
/** Their commits, oldest first. */
export const releases = [firstRelease, '602328a0', 'fef783f5', 'f18ee052', 'a5dd8dab', lastRelease];

/** Whether `release` is `first` or a later one. */
export function isSince(release: string, first: string): boolean {
  return releases.indexOf(release) >= releases.indexOf(first);
}

/** The path of something that is kept of a release. */
export function keptOf(release: string, ...path: string[]): string {
  return join(import.meta.dirname, 'testdata', release, ...path);
}
