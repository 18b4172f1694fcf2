import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import type { Context } from '../endpoint/index.ts';

export async function repeat({ host, signal }: Context, intervalMs: Milliseconds, step: () => Promise<void>) {
  while (!signal.aborted) {
    await step();
    await sleepOrStop(host.timers, intervalMs, signal);
  }
}
