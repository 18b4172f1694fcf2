import { decodeHeader } from './header-text.ts';

/** Names, in lower case, and values of raw headers, which are names and values in turn. */
export function headerPairs(rawHeaders: readonly string[]): [name: string, value: string][] {
  const pairs: [string, string][] = [];
  for (let at = 0; at + 1 < rawHeaders.length; at += 2) {
    pairs.push([(rawHeaders[at] ?? '').toLowerCase(), decodeHeader(rawHeaders[at + 1] ?? '')]);
  }
  return pairs;
}
