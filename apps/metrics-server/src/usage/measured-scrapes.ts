import type { Node } from '@orrery/api/objects';
import type { Clock } from '@orrery/runtime';
import { Durations, type MetricsRegistry } from '@orrery/service';

type Scrape = (node: Node) => Promise<string>;

/** `scrape`, counted and timed under the names of upstream's metrics-server. */
export function measuredScrapes(scrape: Scrape, registry: MetricsRegistry, clock: Clock): Scrape {
  const durations = new Durations(registry, clock, {
    name: 'metrics_server_kubelet_request_duration_seconds',
    help: 'Time that scrapes of a kubelet took.',
    labels: ['node'],
  });
  const totals = registry.counter({
    name: 'metrics_server_kubelet_request_total',
    help: 'Scrapes of kubelets.',
    labels: ['success'],
  });
  return async (node) => {
    let isSuccess = false;
    try {
      const text = await durations.time(() => scrape(node), node.metadata.name);
      isSuccess = true;
      return text;
    } finally {
      totals.of(String(isSuccess)).add();
    }
  };
}
