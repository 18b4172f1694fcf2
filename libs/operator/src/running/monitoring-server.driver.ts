import type { Server } from 'node:http';
import type { Eventually } from '@orrery/runtime';
import { type MetricsRegistry, metricsMediaType, textServer } from '@orrery/service';

/** By path: why the probe fails, or `undefined`. */
type Probes = ReadonlyMap<string, () => Eventually<string | undefined>>;

/** `/metrics` and the probes over plain HTTP, as kubelets and Prometheus ask without any set-up. */
export function monitoringServer(metrics: MetricsRegistry, probes: Probes): Server {
  return textServer(async (path) => {
    if (path === '/metrics') return { status: 200, text: metrics.text(), mediaType: metricsMediaType };
    const probe = probes.get(path);
    if (probe === undefined) return { status: 404, text: 'there are /metrics, /healthz and /readyz\n' };
    const problem = await probe();
    return { status: problem === undefined ? 200 : 503, text: `${problem ?? 'ok'}\n` };
  });
}
