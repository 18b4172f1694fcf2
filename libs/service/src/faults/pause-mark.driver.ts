import { writeFileSync } from 'node:fs';
import type { Milliseconds } from '@orrery/runtime';

/** Says until when a fault blocks the process. It exists only if the launcher restarts unresponsive processes. */
export const pauseMarkFile = (serviceFile: string): string => `${serviceFile}.pause`;

/** Of one length, so that a mark replaces the last one in place, also on a full disk. */
export const pauseMark = (until: Milliseconds): string => `${Math.ceil(until)}`.padStart(20, '0');

/** The same in all processes of a host. */
export const systemMonotonic = (): Milliseconds => Number(process.hrtime.bigint() / 1_000_000n);

/** The launcher passes the service's file as the last argument. */
export function markPause(duration: Milliseconds): void {
  try {
    writeFileSync(pauseMarkFile(process.argv.at(-1) ?? ''), pauseMark(systemMonotonic() + duration), { flag: 'r+' });
  } catch {
    // Without the file, nobody would read the mark.
  }
}
