import type { Informers } from '@orrery/client';

/** Makes one of a thing for all profiles of a scheduler: what one of them gives away is gone for the others too. */
export function sharedByProfiles<T extends object>(make: (informers: Informers) => T): (informers: Informers) => T {
  const byScheduler = new WeakMap<Informers, T>();
  return (informers) => byScheduler.getOrInsertComputed(informers, () => make(informers));
}
