import type { NodeAccess } from '@orrery/service';
import {
  brokerCluster,
  type Component,
  capabilitiesOf,
  commandOf,
  configFolder,
  dataFolder,
  imageOf,
  liveSecretOf,
  localRegistry,
  nodeHost,
  nodesFolder,
  ports,
  portsOf,
  programFileOf,
  userId,
} from '../plan/components.ts';

/** The fields that users of the chart may set. */
export type ChartValue =
  | 'affinity'
  | 'env'
  | 'imagePullPolicy'
  | 'imagePullSecrets'
  | 'nodeSelector'
  | 'priorityClassName'
  | 'resources'
  | 'storageClassName'
  | 'storageSize'
  | 'tolerations'
  | 'topologySpreadConstraints';

/** What differs between deployments. A base has the defaults, the chart has expressions. */
export interface Variables {
  readonly replicas: number | string;
  readonly registry: string;
  readonly nodeFolder: string;
  /** Of the pods. */
  readonly annotations?: object;
  image(component: Component, program: string): string;
  /** `usual` is the field's value in a base. */
  chosen(value: ChartValue, usual?: unknown): unknown;
}

export const baseVariables: Variables = {
  replicas: 1,
  registry: localRegistry,
  nodeFolder: `${nodesFolder}/orrery`,
  image: ({ tag }, program) => imageOf(program, localRegistry, tag),
  chosen: (_, usual) => usual,
};

const partOf = { 'app.kubernetes.io/part-of': 'orrery' };
const podIndex = 'apps.kubernetes.io/pod-index';

/** All objects of a component but its two Secrets. */
export function objectsOf(component: Component, variables: Variables): object[] {
  const { name, serves, webhookPort } = component;
  const selector = selectorOf(name);
  const object = (apiVersion: string, kind: string, fields: object) => ({
    apiVersion,
    kind,
    metadata: { name, labels: selector.matchLabels },
    ...fields,
  });
  // The servers of a broker find each other by name before they are ready.
  const headless = name === brokerCluster && { clusterIP: 'None', publishNotReadyAddresses: true };
  const port = serves?.port ?? webhookPort;
  const service = port && { ...headless, selector: selector.matchLabels, ports: [{ port }] };
  return [
    object('v1', 'ServiceAccount', { automountServiceAccountToken: false }),
    object('apps/v1', workloadKindOf(component), { spec: workloadOf(component, variables) }),
    ...(service ? [object('v1', 'Service', { spec: service })] : []),
    ...(hasOwnClaim(component) ? [object('v1', 'PersistentVolumeClaim', { spec: claimOf(variables) })] : []),
    object('policy/v1', 'PodDisruptionBudget', { spec: { selector, maxUnavailable: 1 } }),
    object('networking.k8s.io/v1', 'NetworkPolicy', {
      spec: { podSelector: selector, policyTypes: ['Ingress'], ingress: ingressOf(component) },
    }),
  ];
}

export function workloadKindOf({ isNumbered }: Component): string {
  return isNumbered ? 'StatefulSet' : 'Deployment';
}

function claimOf({ chosen }: Variables): object {
  const resources = { requests: { storage: chosen('storageSize', '4Gi') } };
  return { accessModes: ['ReadWriteOnce'], resources, storageClassName: chosen('storageClassName') };
}

/** A Deployment has no claim templates. */
function hasOwnClaim({ isDurable, isNumbered }: Component): boolean {
  return isDurable === true && !isNumbered;
}

export function selectorOf(name: string): { readonly matchLabels: Record<string, string> } {
  return { matchLabels: { 'app.kubernetes.io/name': name, ...partOf } };
}

/** The whole cluster as one process in one pod, which makes its own keys. Its API listens on the pod's loopback, where `kubectl port-forward` leads. */
export function singleObjects(): object[] {
  const single: Component = { name: 'orrery', programs: ['orrery'], isNumbered: true, isDurable: true };
  const { name } = single;
  const orrery = ['node', programFileOf(name), `--data=${dataFolder}/cluster`];
  const container = {
    ...containerOf(single, name, baseVariables),
    args: [...orrery.slice(2), 'run', '--bus=memory', '--containers=simulated', `--port=${ports.api}`],
    readinessProbe: {
      exec: { command: ['busybox', 'nc', '127.0.0.1', String(ports.api), '-e', 'true'] },
      periodSeconds: 2,
    },
    startupProbe: undefined,
    livenessProbe: undefined,
    env: [{ name: 'HOME', value: dataFolder }],
    volumeMounts: [
      { name: 'data', mountPath: dataFolder },
      { name: 'tmp', mountPath: '/tmp' },
    ],
  };
  const spec = { ...podOf(single, baseVariables), containers: [container], volumes: [{ name: 'tmp', emptyDir: {} }] };
  const template = { metadata: { labels: selectorOf(name).matchLabels }, spec };
  return objectsOf(single, baseVariables).map((object) =>
    'kind' in object && object.kind === 'StatefulSet'
      ? { ...object, spec: { ...workloadOf(single, baseVariables), template } }
      : object,
  );
}

function ingressOf({ name, serves }: Component): object[] | undefined {
  if (serves === undefined) return undefined;
  const callers = {
    apiserver: [{ podSelector: selectorOf('apiserver') }],
    components: [{ podSelector: { matchLabels: partOf } }],
    anybody: undefined,
  };
  const from = callers[serves.to];
  return [
    { from, ports: serves.port && [{ port: serves.port }] },
    ...(name === brokerCluster
      ? [{ from: [{ podSelector: selectorOf(name) }], ports: [{ port: ports.busRoutes }] }]
      : []),
  ];
}

function workloadOf(component: Component, variables: Variables): object {
  const { name, isNumbered, isDurable, haReplicas = 1 } = component;
  const selector = selectorOf(name);
  const metadata = { labels: selector.matchLabels, annotations: variables.annotations };
  return {
    replicas: variables.replicas,
    selector,
    // Members of storage become ready only together.
    ...(isNumbered && { serviceName: name, ordinals: { start: 1 }, podManagementPolicy: 'Parallel' }),
    // Two brokers behind one Service would be two buses, and two name servers would fight over one EndpointSlice.
    ...(!isNumbered && haReplicas === 1 && { strategy: { type: 'Recreate' } }),
    template: { metadata, spec: podOf(component, variables) },
    ...(isDurable &&
      isNumbered && { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claimOf(variables) }] }),
  };
}

function podOf(component: Component, variables: Variables): object {
  const { name, programs, isDurable, onNode } = component;
  const { chosen } = variables;
  const sources = [{ secret: { name } }, { secret: { name: liveSecretOf(name), optional: true } }];
  const user = onNode ? { runAsUser: 0 } : { runAsNonRoot: true, fsGroup: userId };
  return {
    serviceAccountName: name,
    enableServiceLinks: false,
    securityContext: { ...user, seccompProfile: { type: 'RuntimeDefault' } },
    imagePullSecrets: chosen('imagePullSecrets'),
    priorityClassName: chosen('priorityClassName'),
    nodeSelector: chosen('nodeSelector'),
    tolerations: chosen('tolerations'),
    topologySpreadConstraints: chosen('topologySpreadConstraints'),
    affinity: chosen('affinity', affinityOf(component)),
    containers: programs.map((program) => containerOf(component, program, variables)),
    volumes: [
      ...(onNode ? [{ name: 'nodes', hostPath: { path: variables.nodeFolder, type: 'DirectoryOrCreate' } }] : []),
      ...(name === nodeHost ? [] : [{ name: 'config', projected: { sources } }]),
      { name: 'tmp', emptyDir: {} },
      ...(hasOwnClaim(component) ? [{ name: 'data', persistentVolumeClaim: { claimName: name } }] : []),
      ...(isDurable ? [] : [{ name: 'data', emptyDir: {} }]),
    ],
  };
}

/** A node's services run on the machine of its host; replicas of the control plane avoid each other's. */
function affinityOf({ name, onNode, perNode, haReplicas = 1 }: Component): object | undefined {
  const topologyKey = 'kubernetes.io/hostname';
  if (haReplicas > 1) {
    const apart = { weight: 100, podAffinityTerm: { topologyKey, labelSelector: selectorOf(name) } };
    return { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [apart] } };
  }
  if (!onNode || name === nodeHost) return undefined;
  const { matchLabels } = selectorOf(nodeHost);
  const host = perNode
    ? { labelSelector: { matchLabels }, matchLabelKeys: [podIndex] }
    : { labelSelector: { matchLabels: { ...matchLabels, [podIndex]: '1' } } };
  return { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, ...host }] } };
}

function containerOf(component: Component, program: string, { image, chosen }: Variables): object {
  const { perNode, onNode } = component;
  const index = { name: 'INDEX', valueFrom: { fieldRef: { fieldPath: `metadata.labels['${podIndex}']` } } };
  const requests = program === nodeHost ? { cpu: '10m', memory: '16Mi' } : { cpu: '50m', memory: '128Mi' };
  const node = perNode ? 'node-$(INDEX)' : 'node-1';
  const mountPropagation = onNode?.sharesMounts ? 'Bidirectional' : 'HostToContainer';
  return {
    name: program,
    image: image(component, program),
    imagePullPolicy: chosen('imagePullPolicy'),
    ...commandOf(component, program, node),
    env: chosen('env', perNode ? [index] : undefined),
    ...probesOf(component, program),
    // A replica leaves its Service first.
    ...(component.webhookPort && { lifecycle: { preStop: { sleep: { seconds: 2 } } } }),
    resources: chosen('resources', { requests }),
    securityContext: { readOnlyRootFilesystem: true, ...rightsOf(onNode) },
    volumeMounts: [
      ...(program === nodeHost ? [] : [{ name: 'config', mountPath: configFolder, readOnly: true }]),
      { name: 'data', mountPath: dataFolder },
      { name: 'tmp', mountPath: '/tmp' },
      ...(onNode ? [{ name: 'nodes', mountPath: nodesFolder, mountPropagation }] : []),
    ],
  };
}

function rightsOf(access: NodeAccess | undefined): object {
  if (access?.rights === 'privileged') return { privileged: true };
  if (access) return { capabilities: { drop: ['ALL'], add: capabilitiesOf(access) } };
  return { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
}

function probesOf(component: Component, program: string): object {
  if (program === nodeHost) return {};
  const { probePort: port } = portsOf(component, program);
  // A member of a NATS cluster is ready once it has caught up, so that a rollout keeps its streams' quorum.
  const ofNats = (path: string) => (path === '/readyz' && component.name === brokerCluster ? '/healthz' : '/varz');
  const probe = (path: string) => ({
    httpGet: program === 'nats' ? { path: ofNats(path), port: ports.busMonitoring } : { path, port },
  });
  return {
    // On a busy machine a start takes longer than a liveness probe waits.
    startupProbe: { ...probe('/livez'), timeoutSeconds: 5, periodSeconds: 2, failureThreshold: 150 },
    readinessProbe: { ...probe('/readyz'), timeoutSeconds: 5, periodSeconds: component.onNode ? 5 : 2 },
    livenessProbe: { ...probe('/livez'), timeoutSeconds: 5, failureThreshold: 6 },
  };
}
