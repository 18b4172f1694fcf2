import { metricsPathsOf, serviceLabel } from '@orrery/monitoring';
import {
  brokerCluster,
  type Component,
  imageOf,
  nodeHost,
  ports,
  portsOf,
  programFileOf,
  replicasOf,
  runsServices,
} from '../plan/components.ts';
import { selectorOf, type Variables } from './manifests.ts';

/** Pods of namespaces with this label may read the metrics. */
const scrapers = { namespaceSelector: { matchLabels: { 'orrery.local/scrapes': 'true' } } };
const podName = ['__meta_kubernetes_pod_name'];
/** The image that has the `orrery` command. */
export const exporterProgram = 'orrery';

type Labels = Readonly<Record<string, string>>;

interface Scraped {
  readonly name: string;
  /** Of its pods. */
  readonly labels: Labels;
  readonly ports: readonly { readonly name: string; readonly port: number }[];
  /** Of the ServiceMonitor. */
  readonly endpoints: readonly object[];
}

/** What the Prometheus operator needs to scrape a component, with the labels that the rules and boards select. */
export function monitorsOf(component: Component, variables: Variables): object[] {
  const { name, programs } = component;
  if (name === nodeHost) return [];
  if (!runsServices(component)) return brokerMonitors(component, variables);
  return scraped({
    name,
    labels: selectorOf(name).matchLabels,
    ports: programs.map((program) => ({ name: program, port: portsOf(component, program).metricsPort })),
    endpoints: programs.flatMap((program) => endpointsOf(component, program)),
  });
}

function endpointsOf({ perNode }: Component, program: string): object[] {
  const ofNode = (targetLabel: string, prefix: string) => ({
    sourceLabels: podName,
    regex: '.*-([0-9]+)',
    targetLabel,
    replacement: `${prefix}node-$1`,
  });
  const instance = perNode
    ? [ofNode('instance', `${program}-`), ofNode('node', '')]
    : [{ sourceLabels: podName, targetLabel: 'instance' }];
  const relabelings = [...commonRelabelings(program), ...instance];
  if (program !== 'kubelet') return [{ port: program, relabelings }];
  return metricsPathsOf(program).map((path) => ({
    port: program,
    path,
    // `namespace`, `pod` and `container` are those of the inner cluster.
    honorLabels: true,
    relabelings: [...relabelings, { targetLabel: 'metrics_path', replacement: path }],
  }));
}

function commonRelabelings(service: string): object[] {
  return [
    { sourceLabels: ['__meta_kubernetes_namespace'], targetLabel: 'cluster' },
    { targetLabel: serviceLabel, replacement: service },
  ];
}

/** NATS reports JSON. One exporter converts it for all servers, and only it may reach their monitoring port. */
function brokerMonitors({ name }: Component, variables: Variables): object[] {
  const exporter = { name: `${name}-exporter`, labels: { 'app.kubernetes.io/name': `${name}-exporter` } };
  const metadata = { name: `${name}-monitoring` };
  const pods = selectorOf(name);
  const isCluster = name === brokerCluster;
  const servers = isCluster
    ? replicasOf(name, { topology: 'ha', nodes: 0 }).map((instance) => ({ instance, host: `${instance}.${name}` }))
    : [{ instance: name, host: metadata.name }];
  const service = { selector: pods.matchLabels, ports: [{ port: ports.busMonitoring }] };
  const endpoints = servers.map(({ instance, host }) => ({
    port: 'metrics',
    path: `/metrics/${host}`,
    relabelings: [...commonRelabelings('nats'), { targetLabel: 'instance', replacement: instance }],
  }));
  const addresses = servers.map(({ host }) => `${host}:${ports.busMonitoring}`);
  return [
    ...(isCluster ? [] : [{ apiVersion: 'v1', kind: 'Service', metadata, spec: service }]),
    policyOf(metadata, pods.matchLabels, { podSelector: { matchLabels: exporter.labels } }, service.ports),
    exporterDeployment(exporter, addresses, variables),
    ...scraped({ ...exporter, ports: [{ name: 'metrics', port: ports.busExporter }], endpoints }),
  ];
}

function exporterDeployment(
  { name, labels }: Pick<Scraped, 'name' | 'labels'>,
  addresses: readonly string[],
  { registry, chosen }: Variables,
): object {
  const container = {
    name: 'exporter',
    image: imageOf(exporterProgram, registry),
    command: ['node', programFileOf(exporterProgram), 'nats-exporter', String(ports.busExporter), ...addresses],
    readinessProbe: { tcpSocket: { port: ports.busExporter } },
    resources: { requests: { cpu: '10m', memory: '64Mi' } },
    securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  };
  const pod = {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    imagePullSecrets: chosen('imagePullSecrets'),
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [container],
  };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, labels },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
  };
}

function scraped({ name, labels, ports, endpoints }: Scraped): object[] {
  const metadata = { name: `${name}-metrics`, labels: { ...labels, 'app.kubernetes.io/component': 'metrics' } };
  const service = { clusterIP: 'None', publishNotReadyAddresses: true, selector: labels, ports };
  return [
    { apiVersion: 'v1', kind: 'Service', metadata, spec: service },
    {
      apiVersion: 'monitoring.coreos.com/v1',
      kind: 'ServiceMonitor',
      metadata,
      spec: { selector: { matchLabels: metadata.labels }, endpoints },
    },
    policyOf(metadata, labels, scrapers, ports),
  ];
}

function policyOf(metadata: object, matchLabels: Labels, from: object, open: readonly { port: number }[]): object {
  const ingress = [{ from: [from], ports: open.map(({ port }) => ({ port })) }];
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata,
    spec: { podSelector: { matchLabels }, policyTypes: ['Ingress'], ingress },
  };
}
