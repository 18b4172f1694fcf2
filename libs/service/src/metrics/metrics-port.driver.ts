import { createServer } from 'node:http';
import { errorMessage } from '@orrery/runtime';
import { MetricsRegistry } from './metrics-registry.ts';
import { registerProcessMetrics } from './process-metrics.driver.ts';

/** Serves `/metrics` for the life of the process: the process' own until the service has started, and then the service's pages. */
export function serveMetrics(
  { metricsPort, metricsAddress }: { readonly metricsPort?: number; readonly metricsAddress?: string },
  ofService: (path: string) => Promise<string | undefined> | undefined,
): void {
  const ofProcess = new MetricsRegistry();
  registerProcessMetrics(ofProcess);
  const page = async (path: string) => (await ofService(path)) ?? (path === '/metrics' ? ofProcess.text() : undefined);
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
