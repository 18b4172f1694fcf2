import type { History } from '@orrery/history';
import { type Logger, SystemClock, SystemTimers, systemIds } from '@orrery/runtime';
import { DashboardServer } from './dashboard-server.driver.ts';

/** A dashboard without a cluster, on loopback. Its `signInUrl` takes no credentials. */
export async function serveRecording(
  name: string,
  history: History,
  logger: Logger,
  port = 0,
): Promise<DashboardServer> {
  const host = { clock: new SystemClock(), timers: new SystemTimers(), ids: systemIds, logger };
  const server = new DashboardServer({ name, host, history });
  await server.listen(port);
  return server;
}
