import { type Component, portsOf } from './components.ts';
import { selectorOf } from './manifests.ts';

/** Pods of namespaces with this label may read the metrics. */
const scrapers = { 'orrery.local/scrapes': 'true' };

/** What the Prometheus operator needs to scrape a component's services. */
export function monitorsOf(component: Component): object[] {
  const { name, programs } = component;
  const metadata = {
    name: `${name}-metrics`,
    labels: { ...selectorOf(name).matchLabels, 'app.kubernetes.io/component': 'metrics' },
  };
  const pods = selectorOf(name);
  const ports = programs.map((program) => ({ name: program, port: portsOf(component, program).metricsPort }));
  const service = { clusterIP: 'None', publishNotReadyAddresses: true, selector: pods.matchLabels, ports };
  const from = [{ namespaceSelector: { matchLabels: scrapers } }];
  return [
    { apiVersion: 'v1', kind: 'Service', metadata, spec: service },
    {
      apiVersion: 'monitoring.coreos.com/v1',
      kind: 'ServiceMonitor',
      metadata,
      spec: { selector: { matchLabels: metadata.labels }, endpoints: programs.map((port) => ({ port })) },
    },
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata,
      spec: {
        podSelector: pods,
        policyTypes: ['Ingress'],
        ingress: [{ from, ports: ports.map(({ port }) => ({ port })) }],
      },
    },
  ];
}
