import { formatDuration, type Milliseconds } from '@orrery/runtime';
import type { ClusterClock } from './cluster-clock.ts';
import type { ControlledCluster } from './controlled-cluster.ts';
import { RunningJobs } from './running-jobs.ts';
import type { RunningOperation } from './running-operation.ts';

/** Saves where the advance will end before it begins, so that after a crash the clock is behind no stored object. Returns warnings. */
export async function advanceClock(
  cluster: ControlledCluster,
  clock: ClusterClock,
  by: Milliseconds,
  operation: RunningOperation,
  waitsForJobs = false,
): Promise<string[]> {
  if (cluster.saveClock) await cluster.saveClock(by);
  const real = cluster.host.clock;
  const [from, startedAt] = [clock.now(), real.monotonic()];
  const jobs = waitsForJobs && !clock.isVirtual ? new RunningJobs(cluster, clock) : undefined;
  const describe = (): string => {
    const passed = Math.min(by, clock.now() - from);
    const awaited = jobs?.awaited ?? clock.followers?.awaited;
    if (awaited) return `${awaited} (${rounded(passed)} of ${rounded(by)} done)`;
    const left = ((real.monotonic() - startedAt) * (by - passed)) / Math.max(1, passed);
    return `the controllers and nodes (${rounded(passed)} of ${rounded(by)} done, about ${rounded(left)} of real time left)`;
  };
  const unlinked = clock.followers?.takeUnlinked() ?? [];
  try {
    if (jobs) await operation.wait('the list of pods', jobs.start());
    operation.describe(describe);
    await clock.advance(by, operation.signal, () => operation.progressed());
  } finally {
    await jobs?.stop();
    await cluster.clockChanged?.();
  }
  operation.signal.throwIfAborted();
  return [...new Set([...unlinked, ...(clock.followers?.takeUnlinked() ?? [])])].map(
    (process) =>
      `the advance did not fire all timers of ${process}: it has exited, was restarting, or follows another cluster's clock`,
  );
}

function rounded(duration: Milliseconds): string {
  return formatDuration(Math.round(duration / 1000) * 1000);
}
