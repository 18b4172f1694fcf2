import type { Disk } from './disk/disk.ts';
import type { Host } from './host.ts';
import type { AdjustableTime } from './time/adjustable-time.ts';
import { SystemTimers } from './time/system-timers.ts';
import { holdTime } from './time/virtual-time.ts';

/** The host of a service whose clock and timers are `time`. */
export function adjustableHost(host: Host, time: AdjustableTime): Host {
  return { ...host, clock: time, timers: time, real: time.real, disk: heldDisk(host.disk, time) };
}

/** The host of a service that reads the wall clock of `time`, but whose timers stay real, because it deals with clients or devices outside of it. */
export function realTimerHost(host: Host, time: AdjustableTime): Host {
  const clock = {
    now: () => time.now(),
    monotonic: () => time.real.clock.monotonic(),
    get isPaused() {
      return time.isPaused;
    },
  };
  const timers = Object.assign(new SystemTimers(), {
    hold: (work: Promise<unknown>) => time.hold(work),
    preventSkips: () => time.preventSkips(),
  });
  return { ...host, clock, timers, real: time.real, clockFollowers: time.followers };
}

/** No time is skipped while a whole file is read or written. */
function heldDisk(disk: Disk, time: AdjustableTime): Disk {
  return {
    open: (path) => holdTime(time, disk.open(path)),
    readFile: (path) => holdTime(time, disk.readFile(path)),
    writeFile: (path, data) => holdTime(time, disk.writeFile(path, data)),
    rename: (from, to) => holdTime(time, disk.rename(from, to)),
    list: (path) => holdTime(time, disk.list(path)),
    remove: (path) => holdTime(time, disk.remove(path)),
    ...(disk.removeUnfinished && { removeUnfinished: disk.removeUnfinished.bind(disk) }),
  };
}
