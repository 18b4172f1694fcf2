import type { Host } from '@orrery/runtime';
import type { RequestNotes } from './request-notes.ts';

/** How long a request may compute before others get their turn. */
const turnMs = 20;

/** Call it between the steps of a write. Small objects never wait, and neither does anything in virtual time, where computing takes none. */
export async function yieldIfBusy(
  notes: RequestNotes,
  { clock, timers }: Pick<Host, 'clock' | 'timers'>,
): Promise<void> {
  if (notes.resumedAt === undefined || clock.now() - notes.resumedAt < turnMs) return;
  // The first may come before the event loop has looked at its sockets again.
  await new Promise<void>((resolve) => timers.soon(() => timers.soon(resolve)));
  notes.resumedAt = clock.now();
}
