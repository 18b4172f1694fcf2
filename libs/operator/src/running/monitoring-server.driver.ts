import { createServer, type Server } from 'node:http';
import type { MetricsRegistry } from '@orrery/service';

/** `/metrics`, `/healthz` and `/readyz` over plain HTTP, as kubelets and Prometheus ask without any set-up. */
export function monitoringServer(metrics: MetricsRegistry, whyNotReady: () => string | undefined): Server {
  const answer = (path: string | undefined): [status: number, text: string] => {
    if (path === '/metrics') return [200, metrics.text()];
    if (path !== '/healthz' && path !== '/readyz') return [404, 'there are /metrics, /healthz and /readyz\n'];
    const problem = path === '/readyz' ? whyNotReady() : undefined;
    return problem === undefined ? [200, 'ok\n'] : [503, `${problem}\n`];
  };
  return createServer((request, response) => {
    const [status, text] = answer(request.url?.split('?')[0]);
    response.writeHead(status, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' }).end(text);
  });
}
