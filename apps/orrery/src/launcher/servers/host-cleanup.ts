/** What is known of a removed host's containers and volumes. */
export type HostCleanup =
  /** `data` is its data directory. */
  | { readonly state: 'complete'; readonly data: string }
  | { readonly state: 'incomplete'; readonly data: string; readonly leftovers: string }
  /** `unreported`: it has stopped, but its release does not say when the rest is done. */
  | { readonly state: 'unknown'; readonly cause: 'unreachable' | 'unreported' };
