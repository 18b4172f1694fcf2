import type { IncomingMessage, ServerResponse } from 'node:http';
import { HttpsListener } from '../support/https-listener.ts';

const group = 'metrics.k8s.io';
const base = `/apis/${group}/v1beta1`;

/** One look at a node: cumulative seconds and bytes, by series. */
type Scrape = ReadonlyMap<string, { readonly value: number; readonly at: number }>;

/** Serves the metrics API as metrics-server does: rates between the last two looks at the kubelet's `/metrics/resource`. */
export class MetricsServer extends HttpsListener {
  private scrapes: readonly Scrape[] = [];

  static async start(frontProxyAuthority: string): Promise<MetricsServer> {
    const server = new MetricsServer(await HttpsListener.listen('metrics.default.svc', frontProxyAuthority));
    server.server.on('request', (request, response) => server.answer(request, response));
    return server;
  }

  /** `text`: what the kubelet of the only node answered. */
  scraped(text: string): void {
    const series = text.matchAll(/^(\w+(?:\{.*\})?) (\S+) (\d+)$/gm);
    const scrape = new Map(
      [...series].map(([, name = '', value, at]) => [name, { value: Number(value), at: Number(at) }]),
    );
    this.scrapes = [...this.scrapes.slice(-1), scrape];
  }

  private answer({ url = '' }: IncomingMessage, response: ServerResponse): void {
    const path = url.split('?')[0];
    const list = (kind: string, items: object[]) => ({ kind, apiVersion: `${group}/v1beta1`, metadata: {}, items });
    const resource = (name: string, kind: string, namespaced: boolean) => ({
      name,
      kind,
      namespaced,
      singularName: '',
      verbs: ['get', 'list'],
    });
    const resources = [resource('nodes', 'NodeMetrics', false), resource('pods', 'PodMetrics', true)];
    const documents: Readonly<Record<string, object>> = {
      [base]: { kind: 'APIResourceList', apiVersion: 'v1', groupVersion: `${group}/v1beta1`, resources },
      [`${base}/nodes`]: list('NodeMetricsList', [{ metadata: { name: 'node-1' }, ...this.usage('node', '') }]),
      [`${base}/namespaces/default/pods`]: list('PodMetricsList', this.pods()),
    };
    const document = documents[path ?? ''];
    response.writeHead(document ? 200 : 404, { 'content-type': 'application/json' });
    response.end(JSON.stringify(document ?? { kind: 'Status', code: 404 }));
  }

  private pods(): object[] {
    const names = [...(this.scrapes.at(-1)?.keys() ?? [])].flatMap((name) => {
      const [, labels = '', container, pod] =
        /^container_cpu_usage_seconds_total(\{container="(.*?)",pod="(.*?)",.*\})$/.exec(name) ?? [];
      return pod === undefined ? [] : [{ labels, container, pod }];
    });
    return names.map(({ labels, container, pod }) => ({
      metadata: { name: pod, namespace: 'default' },
      containers: [{ name: container, ...this.usage('container', labels) }],
    }));
  }

  private usage(what: 'node' | 'container', labels: string): object {
    const [before, now] = this.scrapes.map((scrape) => scrape.get(`${what}_cpu_usage_seconds_total${labels}`));
    const seconds = ((now?.at ?? 0) - (before?.at ?? 0)) / 1000;
    const cores = ((now?.value ?? 0) - (before?.value ?? 0)) / seconds;
    const memory = this.scrapes.at(-1)?.get(`${what}_memory_working_set_bytes${labels}`)?.value;
    const timestamp = new Date(now?.at ?? 0).toISOString();
    return { timestamp, window: `${seconds}s`, usage: { cpu: `${Math.round(cores * 1e9)}n`, memory: String(memory) } };
  }
}
