import type { statusv1 } from '@orrery/proto';
import type { Logger } from '@orrery/runtime';
import { textServer } from '../text-server/text-server.driver.ts';
import { HealthEndpoints } from './health-endpoints.ts';

/**
 * Answers a kubelet's probes for the life of the process; `status` is `undefined` until the service has started. Only readiness depends on the
 * service's checks: a restart does not bring back a broker or an API server that is away. With `standby`, it waits while another replica has the port.
 */
export function serveProbes(
  port: number,
  status: () => statusv1.StatusResponse | undefined,
  isRejected: () => boolean,
  standby?: Logger,
): Promise<void> {
  const problem = () => (isRejected() ? 'NATS rejects its credentials' : problemOf(status()));
  const endpoints = new HealthEndpoints([{ name: 'service', readinessOnly: true, problem }]);
  const server = textServer((path, query) => endpoints.answer(path, query));
  server.on('error', (error: NodeJS.ErrnoException) => {
    if (!standby || error.code !== 'EADDRINUSE') throw error;
    setTimeout(() => server.listen(port), 1_000);
  });
  server.once('error', () => standby?.warn(`stays idle while another replica has port ${port}`));
  return new Promise((resolve) => server.listen(port, resolve));
}

/** Names the failing checks without their messages, because the port asks for no credentials. */
function problemOf(status: statusv1.StatusResponse | undefined): string | undefined {
  if (status === undefined) return 'starting';
  return status.checks.flatMap(({ name, healthy }) => (healthy ? [] : [name])).join(', ') || undefined;
}
