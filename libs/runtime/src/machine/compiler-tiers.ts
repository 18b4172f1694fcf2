import { setFlagsFromString } from 'node:v8';

/**
 * A request runs a thousand functions once each, so a server gains more from V8's quick optimizing compiler early than from its thorough one, which would
 * take a tenth of a rollout's CPU time. Empty for a V8 that they were not measured on: it may not know them.
 */
export const compilerTierFlags: readonly string[] = /^14\./.test(process.versions.v8)
  ? [
      // A lower threshold leaves up to 15 MB in a process, and saves no time.
      '--invocation-count-for-maglev=400',
      '--minimum-invocations-after-ic-update=50',
      // With so many functions compiled at once, inlining would leave 30 MB with the compiler's threads.
      '--no-maglev-inlining',
      '--invocation-count-for-turbofan=30000',
    ]
  : [];

/** For a process of our own, once it has written its code cache: V8 accepts a cache only under the flags that it was made with. */
export function useCompilerTiers(): void {
  for (const flag of compilerTierFlags) setFlagsFromString(flag);
}
