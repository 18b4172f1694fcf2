import { createServer } from 'node:http';
import { errorMessage } from '@orrery/runtime';
import { MetricsRegistry } from './metrics-registry.ts';
import { registerProcessMetrics } from './process-metrics.driver.ts';

/** Serves `/metrics` for the life of the process: the service's pages once it has started, and the process' metrics where the service has none. */
export function serveMetrics(
  { metricsPort, metricsAddress }: { readonly metricsPort?: number; readonly metricsAddress?: string },
  ofService: (path: string) => Promise<string | undefined> | undefined,
): void {
  const ofProcess = new MetricsRegistry();
  registerProcessMetrics(ofProcess);
  const page = async (path: string): Promise<string | undefined> => {
    const own = await ofService(path);
    if (path !== '/metrics' || own?.includes('# TYPE process_cpu_seconds_total ')) return own;
    return (own ?? '') + ofProcess.text();
  };
  createServer(({ url = '' }, response) => {
    page(url.split('?')[0] ?? '').then(
      (text) =>
        text === undefined
          ? response.writeHead(404).end('not found\n')
          : response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' }).end(text),
      (error: unknown) => response.writeHead(503).end(`${errorMessage(error)}\n`),
    );
  }).listen(metricsPort, metricsAddress);
}
