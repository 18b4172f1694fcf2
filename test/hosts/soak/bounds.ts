import type { Role } from '../harness/host-cluster.ts';

/** Small enough that retention has work within an hour. */
export const historyMiB = 4;

/** No sample may exceed these. */
const limitsOf = (role: Role) => ({
  /** Twice the target of an idle host. */
  memoryMB: role === 'server' ? 800 : 300,
  /** The usual soft limit of a single process. */
  descriptors: 1024,
  /** A segment and `snapshotAfterBytes` of WAL, the space allocated ahead, and snapshots of a small state. */
  storageMiB: 64 + 64 + 8 + 32,
  /** `registryLogBytesMax`, and NATS's own Raft logs. */
  natsMiB: 512 + 64,
  /** `--history-size`, and the part that is being written. */
  historyMiB: historyMiB + 1,
  /** `recentBytesMax`. */
  recentLogsMiB: 64,
});

/** From the first third of the samples to the last. Memory grows a little for an hour, because Events are kept that long. */
const growthMax = { memoryMB: 64, descriptors: 16, processes: 4, mounts: 4, otherFilesMiB: 16 };

/** One sample of a host, by `testdata/usage.mjs`. */
export type Usage = Record<keyof ReturnType<typeof limitsOf> | keyof typeof growthMax, number>;

/** The bounds that a host's samples from after the warm-up exceed. */
export function exceededBounds(role: Role, samples: readonly Usage[]): string[] {
  const third = Math.floor(samples.length / 3);
  if (third === 0) return [`${samples.length} samples are too few`];
  const valuesOf = (name: string) => samples.map((sample) => sample[name as keyof Usage]);
  const peaks = Object.entries(limitsOf(role)).flatMap(([name, limit]) => {
    const peak = Math.max(...valuesOf(name));
    return peak <= limit ? [] : `${name} reached ${peak}, over ${limit}`;
  });
  const leaks = Object.entries(growthMax).flatMap(([name, limit]) => {
    const growth = median(valuesOf(name).slice(-third)) - median(valuesOf(name).slice(0, third));
    return growth <= limit ? [] : `${name} grew by ${growth}, over ${limit}`;
  });
  return [...peaks, ...leaks];
}

function median(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[values.length >> 1] ?? Number.NaN;
}
