import type { Server } from 'node:http';
import { type MetricsRegistry, metricsMediaType, textServer } from '@orrery/service';

/** `/metrics`, `/healthz` and `/readyz` over plain HTTP, as kubelets and Prometheus ask without any set-up. */
export function monitoringServer(metrics: MetricsRegistry, whyNotReady: () => string | undefined): Server {
  return textServer((path) => {
    if (path === '/metrics') return { status: 200, text: metrics.text(), mediaType: metricsMediaType };
    if (path !== '/healthz' && path !== '/readyz')
      return { status: 404, text: 'there are /metrics, /healthz and /readyz\n' };
    const problem = path === '/readyz' ? whyNotReady() : undefined;
    return { status: problem === undefined ? 200 : 503, text: `${problem ?? 'ok'}\n` };
  });
}
