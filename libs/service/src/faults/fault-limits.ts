/** What an instance takes, whatever it is told. */
export const faultLimits = {
  /** Milliseconds after which every fault has ended. */
  durationMax: 3_600_000,
  /** Faults at one time. */
  activeMax: 32,
  /** Memory that its faults hold together. */
  megabytesMax: 2048,
  /** A running experiment reports its progress at this interval, in milliseconds. */
  progressInterval: 5_000,
} as const;
