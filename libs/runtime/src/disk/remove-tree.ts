import { rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { hasCode } from './system-error.ts';

const retriesMax = 5;
const backoffStepMs = 100;
const whole = { recursive: true, force: true };

/**
 * Removes a directory in which an exiting process may still write or hold files. A missing one is no error. Use this instead of Node's `maxRetries`:
 * Node applies that at each level of the tree and to denied permissions too, so the time grows exponentially with the depth.
 */
export async function removeTree(path: string): Promise<void> {
  for (let retry = 1; ; retry++) {
    try {
      return await rm(path, whole);
    } catch (error) {
      await setTimeout(backoffMs(error, retry));
    }
  }
}

/** As `removeTree`, for exit handlers. */
export function removeTreeSync(path: string): void {
  for (let retry = 1; ; retry++) {
    try {
      rmSync(path, whole);
      return;
    } catch (error) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, backoffMs(error, retry));
    }
  }
}

/** Throws an error that waiting does not cure. Windows reports an open file as `EPERM`. */
function backoffMs(error: unknown, retry: number): number {
  const passing = ['EBUSY', 'ENOTEMPTY', 'EMFILE', 'ENFILE', ...(process.platform === 'win32' ? ['EPERM'] : [])];
  if (retry > retriesMax || !passing.some((code) => hasCode(error, code))) throw error;
  return retry * backoffStepMs;
}
