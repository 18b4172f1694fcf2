import { createServer } from 'node:http';
import { MetricsRegistry } from './metrics-registry.ts';
import { registerProcessMetrics } from './process-metrics.driver.ts';

/** Serves `/metrics` for the life of the process: the service's own once it has started, and those of the process where the service has none. */
export function serveMetrics(port: number, ofService: () => string | undefined): void {
  const ofProcess = new MetricsRegistry();
  registerProcessMetrics(ofProcess);
  createServer(({ url = '' }, response) => {
    if (url.split('?')[0] !== '/metrics') return void response.writeHead(404).end('not found\n');
    const own = ofService() ?? '';
    const text = own.includes('# TYPE process_cpu_seconds_total ') ? own : own + ofProcess.text();
    response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' }).end(text);
  }).listen(port);
}
