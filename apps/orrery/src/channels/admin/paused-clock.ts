import { askAdmin } from './admin-socket.driver.ts';

export const pausedClockNotice = "the cluster's clock is paused; orrery time resume lets it run";

const timeoutMs = 5_000;

/** False also where the launcher does not respond, or is of a release that does not know the request. */
export function isClockPaused(adminSocket: string): Promise<boolean> {
  return askAdmin(adminSocket, ['paused'], timeoutMs).catch(() => false);
}
