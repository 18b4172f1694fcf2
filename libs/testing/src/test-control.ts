import { badRequest } from '@orrery/api/objects';
import { adjustableClock, type ClusterClock, ClusterControl, type ControlledCluster } from '@orrery/control';
import {
  AdjustableTime,
  holdTime,
  MemoryDisk,
  type Milliseconds,
  SystemTimers,
  sleepOrStop,
  type VirtualTime,
} from '@orrery/runtime';
import type { ClusterWaits } from './waits/cluster-waits.ts';

type Parts = Omit<ControlledCluster, 'clock' | 'disk' | 'wait' | 'letTimePass'>;

/** The control API's operations on a test cluster. */
export function testControl(parts: Parts, time: VirtualTime | AdjustableTime, waits: ClusterWaits): ClusterControl {
  const disk = new MemoryDisk();
  const sleep = (duration: Milliseconds, signal: AbortSignal) => sleepOrStop(new SystemTimers(), duration, signal);
  if (time instanceof AdjustableTime)
    return new ClusterControl({ ...parts, disk, clock: adjustableClock(time), wait: sleep });
  // As a wait, because the request may come from within another one, which `time.advance` would queue behind.
  const letTimePass = (duration: Milliseconds, signal = new AbortController().signal) =>
    waits.within(sleepOrStop(time, duration, signal), duration + 1);
  const clock: ClusterClock = {
    isPaused: true,
    now: () => time.now(),
    setNow: (now) => time.setNow(now),
    setPaused(isPaused) {
      if (!isPaused)
        throw badRequest('virtual time passes only when it is advanced; start the cluster with time: "real"');
    },
    advance: letTimePass,
    during: (work) => waits.settle(work()),
  };
  return new ClusterControl({ ...parts, disk, clock, letTimePass, wait: (...args) => holdTime(time, sleep(...args)) });
}
