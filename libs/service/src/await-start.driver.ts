/** A launcher sets it for a service that it spawns with an IPC channel, possibly before those that the service depends on are ready. */
export const awaitsStartVariable = 'ORRERY_AWAITS_START';

/** The launcher sends `start`, and the service the others. */
export type StartMessage = 'loaded' | 'start' | 'ready';

/** Where a launcher asks for it, loads code until that launcher orders the start. Exits if the launcher is gone first. */
export async function awaitStart(load: () => Promise<unknown>): Promise<void> {
  if (!process.env[awaitsStartVariable]) return;
  // Not for the service's children.
  delete process.env[awaitsStartVariable];
  await load();
  const exit = () => process.exit(1);
  if (!process.connected) exit();
  process.once('disconnect', exit);
  reportToParent('loaded');
  await new Promise((resolve) => process.once('message', resolve));
  process.off('disconnect', exit);
}

/** Does nothing without a parent that listens. */
export function reportToParent(message: StartMessage): void {
  if (process.connected) process.send?.(message, () => undefined);
}
