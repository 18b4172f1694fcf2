import { CoalescedSync } from '@orrery/client';
import type { Host } from '@orrery/runtime';
import { type Part, Startup } from '@orrery/service';

/** Starts further parts once `isDue`, which is asked at each change of the informers. A failed start is undone and repeated; the answer tells why. */
export async function startWhen(
  startup: Startup,
  { timers, logger }: Host,
  informers: readonly { onChange(changed: () => void): Part }[],
  isDue: () => boolean,
  start: (parts: Startup) => Promise<void>,
): Promise<CoalescedSync> {
  let parts: Startup | undefined;
  const attempt = async () => {
    if (parts !== undefined || startup.signal.aborted || !isDue()) return;
    parts = new Startup();
    try {
      await start(parts);
    } catch (error) {
      await parts.stop();
      parts = undefined;
      if (!startup.signal.aborted) throw error;
    }
  };
  const attempts = new CoalescedSync(attempt, timers, logger);
  await startup.run(attempts);
  await startup.run({ stop: () => parts?.stop() });
  for (const informer of informers) await startup.run(informer.onChange(() => attempts.request()));
  attempts.request();
  return attempts;
}
