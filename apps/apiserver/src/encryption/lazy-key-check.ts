import type * as check from './undecryptable-keys.ts';

/** Its code is loaded with the first call. */
export const undecryptableKeys: typeof check.undecryptableKeys = async (...parts) =>
  (await import('./undecryptable-keys.ts')).undecryptableKeys(...parts);

/** Its code is loaded with the first call. */
export const transformObjects: typeof import('./transform-objects.ts').transformObjects = async (...given) =>
  (await import('./transform-objects.ts')).transformObjects(...given);
