import { badRequest } from '@orrery/api/objects';
import { askStatus } from '@orrery/cluster';
import { adjustableClock, type ClusterClock, ClusterControl, type ControlledCluster } from '@orrery/control';
import {
  AdjustableTime,
  holdTime,
  type Milliseconds,
  SystemTimers,
  sleepOrStop,
  type VirtualTime,
} from '@orrery/runtime';
import type { ClusterWaits } from './waits/cluster-waits.ts';

type Parts = Omit<ControlledCluster, 'clock' | 'disk' | 'wait' | 'problems'>;

/** The control API's operations on a test cluster. */
export function testControl(parts: Parts, time: VirtualTime | AdjustableTime, waits: ClusterWaits): ClusterControl {
  const common = { ...parts, disk: parts.diskOf('test'), problems: () => problemsOf(parts) };
  const sleep = (duration: Milliseconds, signal: AbortSignal) => sleepOrStop(new SystemTimers(), duration, signal);
  if (time instanceof AdjustableTime)
    return new ClusterControl({ ...common, clock: adjustableClock(time), wait: sleep });
  // As a wait, because the request may come from within another one, which `time.advance` would queue behind.
  const letTimePass = (duration: Milliseconds, signal: AbortSignal) =>
    waits.within(sleepOrStop(time, duration, signal), duration + 1);
  const clock: ClusterClock = {
    isPaused: true,
    isVirtual: true,
    followsRealTime: false,
    now: () => time.now(),
    setNow: (now = time.now()) => time.setNow(now),
    setPaused(isPaused) {
      if (!isPaused)
        throw badRequest('virtual time passes only when it is advanced; start the cluster with time: "real"');
    },
    advance: (duration, signal) => time.asAdvance(duration, () => letTimePass(duration, signal)),
    runTimers: letTimePass,
    hold: (work) => time.hold(work),
    during: (work) => waits.settle(work()),
  };
  return new ClusterControl({ ...common, clock, wait: (...args) => holdTime(time, sleep(...args)) });
}

async function problemsOf({ units, bus, subjects }: Parts): Promise<string[]> {
  const lines = units().map(async ({ unit, service, instance }) => {
    const { healthy, message } = await askStatus(bus, subjects.status(service, instance));
    return healthy ? [] : [`${unit}: ${message}`];
  });
  return (await Promise.all(lines)).flat();
}
