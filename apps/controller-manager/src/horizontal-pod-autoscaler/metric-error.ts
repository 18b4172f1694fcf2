import { errorMessage } from '@orrery/runtime';

/** A metric says nothing about the number of pods that is wanted; the message is for users. */
export class MetricError extends Error {
  override readonly name = 'MetricError';
}

/** Runs `work`; what goes wrong says first what it was for. */
export async function explained<T>(purpose: string, work: () => T | Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw new MetricError(`${purpose}: ${errorMessage(error)}`, { cause: error });
  }
}
