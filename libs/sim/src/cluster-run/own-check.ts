import { errorMessage } from '@orrery/runtime';

/** What a user's check has to complain about. */
export function problemOf(check: () => unknown): string | undefined {
  try {
    const result = check();
    if (typeof (result as PromiseLike<unknown> | undefined)?.then !== 'function')
      return result === false ? 'the check returned false' : undefined;
    // Its outcome comes too late to matter.
    Promise.resolve(result).catch(() => undefined);
    return 'the check returned a promise, and must be synchronous';
  } catch (error) {
    return errorMessage(error);
  }
}
