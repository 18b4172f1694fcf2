import { type LogFields, type Milliseconds, nextBackoffDelay, sleepOrStop } from '@orrery/runtime';
import type { VolumeTools } from './volume-plugin.ts';

const delayMin: Milliseconds = 500;
const delayMax: Milliseconds = 30_000;

/** Repeats work that no pod waits for, until it succeeds or the kubelet stops. */
export function keepTrying(
  { host, signal }: Pick<VolumeTools, 'host' | 'signal'>,
  subject: LogFields,
  work: () => Promise<void>,
): void {
  void (async () => {
    for (let delay = delayMin; !signal.aborted; delay = nextBackoffDelay(delay, delayMax)) {
      try {
        return await work();
      } catch (error) {
        if (!signal.aborted) host.logger.warn('work on volumes failed', { ...subject, error });
        await sleepOrStop(host.timers, delay, signal);
      }
    }
  })();
}
