/** What `kubectl get -o json` prints of a cluster that is not Orrery: containerd, a CSI driver, static pods, upstream's hashes. */
import { createHash } from 'node:crypto';

// biome-ignore lint/suspicious/noExplicitAny: JSON of any kind
export type Json = Record<string, any>;

const time = '2031-05-01T10:00:00Z';
const hex = (text: string) => createHash('sha256').update(text).digest('hex');
export const uidOf = (name: string) => hex(name).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
export const nodeName = (index: number) => `ip-10-0-${index >> 8}-${index & 255}.eu-west-1.compute.internal`;

export function foreignObject(apiVersion: string, kind: string, name: string, fields = {}, metadata = {}): Json {
  const identity = { uid: uidOf(`${kind}/${name}`), resourceVersion: '900001', creationTimestamp: time };
  return { apiVersion, kind, metadata: { name, ...identity, ...metadata }, ...fields };
}

const inShop = (apiVersion: string, kind: string, name: string, fields: Json, metadata = {}) =>
  foreignObject(apiVersion, kind, name, fields, { namespace: 'shop', ...metadata });
const ownedBy = ({ apiVersion, kind, metadata: { name, uid } }: Json) => ({
  ownerReferences: [{ apiVersion, kind, name, uid, controller: true }],
});

function node(index: number) {
  const capacity = { cpu: '4', memory: '16Gi', pods: '58', 'example.com/gpu': '1' };
  const status = {
    capacity,
    allocatable: { ...capacity, cpu: '3920m' },
    addresses: [{ type: 'InternalIP', address: `192.0.2.${index % 250}` }],
    daemonEndpoints: { kubeletEndpoint: { Port: 10250 } },
    conditions: [{ type: 'Ready', status: 'True', lastHeartbeatTime: time, lastTransitionTime: time }],
    nodeInfo: { architecture: 'arm64', operatingSystem: 'linux', kubeletVersion: 'v1.34.1-eks' },
  };
  const labels = {
    'kubernetes.io/hostname': `host-${index}`,
    'kubernetes.io/arch': 'arm64',
    'node-role.kubernetes.io/worker': '',
  };
  return foreignObject('v1', 'Node', nodeName(index), { spec: {}, status }, { labels });
}

function pod(name: string, index: number, nodeIndex: number, template: Json, metadata: Json) {
  const podIP = `100.${64 + (index >> 16)}.${(index >> 8) & 255}.${index & 255}`;
  const containerStatuses = template.spec.containers.map((container: Json) => ({
    ...{ name: container.name, ready: true, started: true, restartCount: 3, state: { running: { startedAt: time } } },
    ...{ image: `sha256:${hex(container.image)}`, imageID: hex(container.image) },
    containerID: `containerd://${hex(name)}`,
  }));
  const conditions = ['PodScheduled', 'Initialized', 'ContainersReady', 'Ready'].map((type) => ({
    ...{ type, status: 'True', lastTransitionTime: time },
  }));
  const qosClass = template.spec.containers[0].resources ? 'Burstable' : 'BestEffort';
  const status = {
    phase: 'Running',
    qosClass,
    podIP,
    podIPs: [{ ip: podIP }],
    startTime: time,
    conditions,
    containerStatuses,
  };
  const spec = { ...template.spec, nodeName: nodeName(nodeIndex) };
  const labels = { ...template.metadata?.labels, ...metadata.labels };
  return inShop('v1', 'Pod', name, { spec, status }, { ...metadata, labels });
}

function workload(kind: string, name: string, podSpec: Json, spec: Json, metadata = {}) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { serviceAccountName: 'app', ...podSpec } };
  return inShop('apps/v1', kind, name, { spec: { selector: { matchLabels: labels }, template, ...spec } }, metadata);
}

/** Nodes, and Deployments of `replicas` pods each with their ReplicaSets. */
export function foreignDeployments(nodes: number, deployments: number, replicas: number) {
  const env = [{ name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'login', key: 'token' } } }];
  const containers = [{ name: 'web', image: 'web:1', env, resources: { requests: { cpu: '100m' } } }];
  const objects = Array.from({ length: deployments }, (_, at) => {
    const deployment = workload('Deployment', `web${at}`, { containers }, { replicas });
    const labels = { app: `web${at}`, 'pod-template-hash': '7d4b9c' };
    const template = { ...deployment.spec.template, metadata: { labels } };
    const spec = { replicas, selector: { matchLabels: labels }, template };
    const set = inShop('apps/v1', 'ReplicaSet', `web${at}-7d4b9c`, { spec }, { labels, ...ownedBy(deployment) });
    const pods = Array.from({ length: replicas }, (_, index) => {
      const number = at * replicas + index;
      return pod(`web${at}-7d4b9c-${index}`, number + 256, number % nodes, template, ownedBy(set));
    });
    return [deployment, set, ...pods];
  });
  return [...Array.from({ length: nodes }, (_, index) => node(index)), ...objects.flat()];
}

/** `kubectl get nodes,all` of three nodes: also a StatefulSet with a PVC, a DaemonSet with hostPaths, a static pod and a NodePort Service. */
export function foreignWorkloads() {
  const mounting = (name: string, volume: Json, more = {}) => ({
    containers: [{ name, image: name, volumeMounts: [{ name: 'data', mountPath: '/data' }], ...more }],
    volumes: [{ name: 'data', ...volume }],
  });
  const script = { command: ['sh', '-c', 'test -d /data && exit 1'] };
  const claim = { persistentVolumeClaim: { claimName: 'data-db-0' } };
  const db = workload('StatefulSet', 'db', mounting('db', claim, script), { replicas: 1, serviceName: 'db' });
  db.status = { replicas: 1, currentRevision: 'db-5f6c', updateRevision: 'db-5f6c' };
  const hostPath = { hostPath: { path: '/run/agent.sock', type: 'Socket' } };
  const annotations = { 'deprecated.daemonset.template.generation': '2' };
  const agent = workload('DaemonSet', 'agent', mounting('agent', hostPath), {}, { annotations });
  const agentLabels = { 'controller-revision-hash': '6b7c', 'pod-template-generation': '2' };
  const mirror = { annotations: { 'kubernetes.io/config.mirror': 'a1' }, ...ownedBy(node(0)) };
  const service = { type: 'NodePort', clusterIP: '10.100.0.7', clusterIPs: ['10.100.0.7'], ipFamilies: ['IPv4'] };
  const ports = [{ port: 80, nodePort: 30080 }];
  return [
    ...foreignDeployments(3, 1, 6),
    db,
    pod('db-0', 1, 0, db.spec.template, { labels: { 'controller-revision-hash': 'db-5f6c' }, ...ownedBy(db) }),
    agent,
    ...[0, 1, 2].map((at) =>
      pod(`agent-${at}`, 2 + at, at, agent.spec.template, { labels: agentLabels, ...ownedBy(agent) }),
    ),
    pod('static', 5, 0, { spec: { containers: [{ name: 'static', image: 'static' }] } }, mirror),
    inShop('v1', 'Service', 'web', {
      spec: { ...service, ipFamilyPolicy: 'SingleStack', ports, selector: { app: 'web0' } },
    }),
  ];
}

export const asList = (items: Json[]) => `${JSON.stringify({ apiVersion: 'v1', kind: 'List', items }, undefined, 2)}\n`;
