import type { IncomingMessage } from 'node:http';
import { HttpsListener } from '../support/https-listener.ts';

/** What is measured, in the texts of quantities. */
export interface Measurements {
  /** Of each pod that the selector `app=hello` finds. */
  readonly pods: readonly string[];
  readonly cpu: string;
  readonly memory: string;
  /** By the path behind the version; the name `*` stands for all pods. */
  readonly others: Readonly<Record<string, string>>;
}

const versions = {
  'metrics.k8s.io': 'v1beta1',
  'custom.metrics.k8s.io': 'v1beta2',
  'external.metrics.k8s.io': 'v1beta1',
};
const selected = new URLSearchParams({ labelSelector: 'app=hello' }).toString();

/** A metrics server and an adapter in one. */
export class MetricsApiServer extends HttpsListener {
  static readonly versions = versions;
  measurements: Measurements = { pods: [], cpu: '0', memory: '0', others: {} };

  static async start(serviceName: string, frontProxyAuthority: string): Promise<MetricsApiServer> {
    const started = new MetricsApiServer(await HttpsListener.listen(serviceName, frontProxyAuthority));
    started.server.on('request', (request, response) => {
      const answer = started.answerTo(request);
      response.writeHead(answer === undefined ? 404 : 200, { 'content-type': 'application/json' });
      response.end(
        JSON.stringify(
          answer ?? { kind: 'Status', status: 'Failure', reason: 'NotFound', code: 404, message: 'no such metric' },
        ),
      );
    });
    return started;
  }

  private answerTo({ url = '' }: IncomingMessage): object | undefined {
    const [path = '', query = ''] = url.split('?');
    const [, , group = '', version = '', ...rest] = path.split('/');
    const groupVersion = `${group}/${version}`;
    if (rest.length === 0) return { kind: 'APIResourceList', apiVersion: 'v1', groupVersion, resources: [] };
    const timestamp = new Date().toISOString();
    if (group === 'metrics.k8s.io') return query === selected ? this.podMetrics(timestamp) : undefined;
    const name = decodeURIComponent(rest.join('/'));
    const value = this.measurements.others[name];
    if (value === undefined) return undefined;
    const described = name.includes('/*/') ? this.measurements.pods : ['one'];
    const items = described.map((object) => ({ describedObject: { name: object }, timestamp, value }));
    return { kind: 'MetricValueList', apiVersion: groupVersion, metadata: {}, items };
  }

  private podMetrics(timestamp: string): object {
    const { pods, cpu, memory } = this.measurements;
    const containers = [{ name: 'web', usage: { cpu, memory } }];
    const items = pods.map((name) => ({ metadata: { name }, timestamp, window: '0s', containers }));
    return { kind: 'PodMetricsList', apiVersion: 'metrics.k8s.io/v1beta1', metadata: {}, items };
  }
}
