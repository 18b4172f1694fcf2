import type { Disk } from './disk/disk.ts';
import type { Logger } from './log/logger.ts';
import type { MemoryGauge } from './machine/memory-gauge.ts';
import type { StreamingProcesses } from './process/processes.ts';
import type { Ids } from './random/ids.ts';
import type { Random } from './random/random.ts';
import type { Clock } from './time/clock.ts';
import type { ClockFollowers } from './time/clock-followers.ts';
import type { Timers } from './time/timers.ts';
import type { SpanRecorder } from './trace/span-recorder.ts';

/** Everything nondeterministic that a service may touch. One object a process, handed to every service in it. */
export interface Host {
  /** Use it in place of `Date`, so that tests can move time. */
  readonly clock: Clock;
  /** Use them in place of `setTimeout`. */
  readonly timers: Timers;
  /** Real time, where `clock` can be advanced or paused: for credentials, and for what else is measured outside. */
  readonly real?: Pick<Host, 'clock' | 'timers'>;
  /** The other processes that follow `clock`, for a service that deals with clients. */
  readonly clockFollowers?: ClockFollowers;
  /** Seeded in tests. */
  readonly random: Random;
  /** Makes uids and name suffixes; seeded in tests. */
  readonly ids: Ids;
  /** Writes to the service's log. */
  readonly logger: Logger;
  /** Left out: tracing is off. */
  readonly spans?: SpanRecorder;
  /** The service's own folder. */
  readonly disk: Disk;
  /** Left out: memory counts as unlimited. */
  readonly memory?: MemoryGauge;
  /** Starts programs. A host without it leaves that to `systemProcesses`. */
  readonly processes?: StreamingProcesses;
  /**
   * Aborts when the process dies without a word, where several are played in one. What the kernel takes from a dead process, such as its sockets, has to
   * go by itself then.
   */
  readonly death?: AbortSignal;
}
