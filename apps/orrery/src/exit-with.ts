import { UsageError } from '@orrery/cluster/basics';
import { plainLines } from '@orrery/runtime';
import { messageLine } from './terminal/message-line.driver.ts';

/** Prints the error, and exits with 2 for a usage error and with 1 for any other. */
export function exitWith(error: unknown): void {
  try {
    process.stderr.write(`${messageLine(plainLines(explain(error)), 'error')}\n`);
  } finally {
    // A launcher's standard error is a file, and its disk may be full.
    const exit = () => process.exit(error instanceof UsageError ? 2 : 1);
    // A pipe takes a long result in parts, and an exit would cut it off.
    if (process.stdout.writableLength > 0) process.stdout.write('', exit);
    else exit();
  }
}

/** What a person can do something about is told in one line; anything else is a bug and shows where. */
function explain(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const isBug = (error.name === 'Error' || error.name === 'TypeError') && !('syscall' in error);
  return isBug ? (error.stack ?? error.message) : error.message;
}
