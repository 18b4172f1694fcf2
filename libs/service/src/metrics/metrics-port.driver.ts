import { metricsMediaType, textServer } from '../text-server/text-server.driver.ts';
import { MetricsRegistry } from './metrics-registry.ts';
import { registerProcessMetrics } from './process-metrics.driver.ts';

/** Serves `/metrics` for the life of the process: the process' own until the service has started, and then the service's pages. */
export function serveMetrics(
  { metricsPort, metricsAddress }: { readonly metricsPort?: number; readonly metricsAddress?: string },
  ofService: (path: string) => Promise<string | undefined> | undefined,
): void {
  const ofProcess = new MetricsRegistry();
  registerProcessMetrics(ofProcess);
  textServer(async (path) => {
    const text = (await ofService(path)) ?? (path === '/metrics' ? ofProcess.text() : undefined);
    return text === undefined ? undefined : { status: 200, text, mediaType: metricsMediaType };
  }).listen(metricsPort, metricsAddress);
}
