import { formatDuration, type Milliseconds } from '@orrery/runtime';

/** From here on an advance takes several seconds, of which `skipIdle` can save most. */
const longAdvance: Milliseconds = 30 * 60_000;

let isPrinted = false;

/** Prints once for each process. It is no process warning, because suites fail on those. */
export function hintAtSkipIdle(duration: Milliseconds): void {
  if (isPrinted || duration < longAdvance) return;
  isPrinted = true;
  process.stderr.write(
    `orrery: this advance of ${formatDuration(duration)} fires every heartbeat and probe. ` +
      'Use startCluster({ skipIdle: true }) to skip idle periods, or skipIdle: false to hide this hint.\n',
  );
}
