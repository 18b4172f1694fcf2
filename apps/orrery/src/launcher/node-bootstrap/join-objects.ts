import {
  type ApiObject,
  ClusterRole,
  ClusterRoleBinding,
  ConfigMap,
  type ObjectKey,
  type ResourceType,
  Role,
  RoleBinding,
} from '@orrery/api/objects';
import { PROTOCOL_VERSION } from '@orrery/bus';
import { type ClusterSpec, seenFrom } from '@orrery/cluster';
import { podNetworkService } from '@orrery/pod-network';
import type { PlannedCluster } from '@orrery/service';
import { volumeProvisionerReads } from '@orrery/volume-provisioner';
import { stringify } from 'yaml';
import { type ServerList, serverListKey } from '../../data-directory/server-list.ts';
import { joiningGroup } from './bootstrap-token.ts';
import { clusterInfoKey } from './cluster-discovery.ts';

const logUrlFields = ['logElasticsearch', 'logOtlp', 'logLoki'] as const;
type LogUrls = Pick<ClusterSpec, (typeof logUrlFields)[number]>;

/** The choices of `orrery up` that hold for the nodes of all machines. */
export interface NodeFacts
  extends Pick<
    PlannedCluster,
    'network' | 'proxyMode' | 'kubeletConfiguration' | 'tracing' | 'kubernetesVersion' | 'featureGates' | 'hostPaths'
  > {
  readonly without?: readonly string[];
  readonly restartUnresponsive?: string | undefined;
  /** For workers without log flags of their own. Published once the cluster has had several servers. */
  readonly logs?: LogUrls | undefined;
  /** Of every server. `joinObjects` adds this field and those below; earlier releases lack them. */
  readonly apiPort?: number;
  readonly protocolVersion?: number;
  /** The API lets nodes provision their own volumes. */
  readonly provisionsVolumes?: boolean;
}

/** The destinations that need no credentials, which may be in `--log-config` or in a URL's query. */
export function inheritableLogs(spec: ClusterSpec): LogUrls {
  const fields = logUrlFields.filter((field) => URL.parse(spec[field] ?? '')?.search === '');
  return spec.logConfig === undefined ? Object.fromEntries(fields.map((field) => [field, spec[field]])) : {};
}

/** The ConfigMap that holds `NodeFacts`, as JSON under `facts`. */
export const nodeFactsKey: ObjectKey = { namespace: 'kube-system', name: 'orrery-nodes' };

export interface JoinableCluster {
  readonly facts: NodeFacts;
  readonly apiPort: number;
  /** The authority's certificate, PEM. */
  readonly authority: string;
  readonly servers?: ServerList | undefined;
}

type Entry = readonly [type: ResourceType<ApiObject>, key: ObjectKey, content: object];

const apiGroup = 'rbac.authorization.k8s.io';
const signing = 'system:certificates.k8s.io:certificatesigningrequests';
const nodes = 'system:nodes';

/** The objects through which a machine finds the cluster, gets certificates, and runs the services of a node. */
export function joinObjects(joinable: JoinableCluster): Entry[] {
  const { apiPort, authority } = joinable;
  const facts = publishedFacts(joinable);
  const cluster = {
    server: `https://${facts.network.gatewayIp}:${apiPort}`,
    'certificate-authority-data': Buffer.from(authority).toString('base64'),
  };
  const kubeconfig = stringify({ apiVersion: 'v1', kind: 'Config', clusters: [{ name: '', cluster }] });
  return [
    ...published(clusterInfoKey, { kubeconfig }, 'system:unauthenticated'),
    ...published(nodeFactsKey, { facts: JSON.stringify(facts) }, nodes),
    ...readable(serverListKey, ['get', 'list', 'watch'], nodes),
    granted('system:node-bootstrapper', joiningGroup),
    granted(`${signing}:nodeclient`, joiningGroup),
    granted(`${signing}:selfnodeclient`, nodes),
    // kube-proxy and pod-network share the kubelet's process there, and its certificate.
    granted('system:node-proxier', nodes),
    [ClusterRole, { namespace: '', name: 'orrery:pod-network' }, { rules: podNetworkService.apiRights }],
    granted('orrery:pod-network', nodes),
    ...(facts.provisionsVolumes ? volumeProvisioning() : []),
  ];
}

/** The same on every server: they have the address of the oldest one. Workers need no server's IPv6 address. */
function publishedFacts({ facts: { logs = {}, ...facts }, apiPort, servers: list }: JoinableCluster): NodeFacts {
  const staying = list && list.lastNumber > 1 ? list.servers.filter(({ state }) => state !== 'leaving') : [];
  const [oldest] = staying.toSorted((a, b) => a.number - b.number);
  return {
    ...facts,
    ...(oldest && { network: seenFrom(facts.network, [oldest.address]), logs }),
    apiPort,
    protocolVersion: PROTOCOL_VERSION,
    provisionsVolumes: !facts.without?.includes('volume-provisioner'),
  };
}

/** RBAC cannot confine writes to one node. The Node authorizer allows those while this binding exists. */
function volumeProvisioning(): Entry[] {
  const name = 'orrery:volume-provisioner';
  return [[ClusterRole, { namespace: '', name }, { rules: volumeProvisionerReads }], granted(name, nodes)];
}

/** A ConfigMap that a group may read. */
function published(key: ObjectKey, data: object, group: string): Entry[] {
  return [[ConfigMap, key, { data }], ...readable(key, ['get'], group)];
}

function readable(key: ObjectKey, verbs: readonly string[], group: string): Entry[] {
  const role = { ...key, name: `orrery:join:${key.name}` };
  return [
    [Role, role, { rules: [{ verbs, apiGroups: [''], resources: ['configmaps'], resourceNames: [key.name] }] }],
    [RoleBinding, role, binding('Role', role.name, group)],
  ];
}

function granted(role: string, group: string): Entry {
  return [
    ClusterRoleBinding,
    { namespace: '', name: `orrery:join:${role.split(':').at(-1)}` },
    binding('ClusterRole', role, group),
  ];
}

function binding(kind: string, name: string, group: string): object {
  return { roleRef: { apiGroup, kind, name }, subjects: [{ apiGroup, kind: 'Group', name: group }] };
}
