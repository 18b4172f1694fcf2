import type { raftv1 } from '@orrery/proto';
import type { Clock } from '@orrery/runtime';
import type { Histogram } from '@orrery/service';
import type { WriteAheadLog } from '../wal/write-ahead-log.ts';

/** The log, with the time measured that each write takes until it is safe on the disk. */
export function measuredLog(
  log: Pick<WriteAheadLog, 'append' | 'seal'>,
  clock: Clock,
  seconds: () => Histogram,
): Pick<WriteAheadLog, 'append' | 'seal'> {
  return {
    seal: () => log.seal(),
    append: (write) => {
      const start = clock.monotonic();
      return log.append(write).then(() => seconds().observe((clock.monotonic() - start) / 1000));
    },
  };
}

/** `apply`, with the time measured that the store takes for each committed entry of the log. */
export function measuredApply<Result>(
  apply: (entry: raftv1.Entry) => Result,
  clock: Clock,
  seconds: () => Histogram,
): (entry: raftv1.Entry) => Result {
  return (entry) => {
    const start = clock.monotonic();
    const result = apply(entry);
    seconds().observe((clock.monotonic() - start) / 1000);
    return result;
  };
}
