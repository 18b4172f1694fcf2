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
import { podNetworkService } from '@orrery/pod-network';
import type { PlannedCluster } from '@orrery/service';
import { stringify } from 'yaml';
import { joiningGroup } from './bootstrap-token.ts';
import { clusterInfoKey } from './cluster-discovery.ts';

/** The choices of `orrery up` that hold for the nodes of all machines. */
export interface NodeFacts
  extends Pick<
    PlannedCluster,
    'network' | 'proxyMode' | 'kubeletConfiguration' | 'tracing' | 'kubernetesVersion' | 'featureGates'
  > {
  readonly without?: readonly string[];
}

/** The ConfigMap that holds `NodeFacts`, as JSON under `facts`. */
export const nodeFactsKey: ObjectKey = { namespace: 'kube-system', name: 'orrery-nodes' };

export interface JoinableCluster {
  readonly facts: NodeFacts;
  readonly apiPort: number;
  /** The authority's certificate, PEM. */
  readonly authority: string;
}

type Entry = readonly [type: ResourceType<ApiObject>, key: ObjectKey, content: object];

const apiGroup = 'rbac.authorization.k8s.io';
const signing = 'system:certificates.k8s.io:certificatesigningrequests';
const nodes = 'system:nodes';

/** The objects through which a machine finds the cluster, gets certificates, and runs the services of a node. */
export function joinObjects({ facts, apiPort, authority }: JoinableCluster): Entry[] {
  const cluster = {
    server: `https://${facts.network.gatewayIp}:${apiPort}`,
    'certificate-authority-data': Buffer.from(authority).toString('base64'),
  };
  const kubeconfig = stringify({ apiVersion: 'v1', kind: 'Config', clusters: [{ name: '', cluster }] });
  return [
    ...published(clusterInfoKey, { kubeconfig }, 'system:unauthenticated'),
    ...published(nodeFactsKey, { facts: JSON.stringify(facts) }, nodes),
    granted('system:node-bootstrapper', joiningGroup),
    granted(`${signing}:nodeclient`, joiningGroup),
    granted(`${signing}:selfnodeclient`, nodes),
    // kube-proxy and pod-network share the kubelet's process there, and its certificate.
    granted('system:node-proxier', nodes),
    [ClusterRole, { namespace: '', name: 'orrery:pod-network' }, { rules: podNetworkService.apiRights }],
    granted('orrery:pod-network', nodes),
  ];
}

/** A ConfigMap that a group may read. */
function published(key: ObjectKey, data: object, group: string): Entry[] {
  const role = { ...key, name: `orrery:join:${key.name}` };
  return [
    [ConfigMap, key, { data }],
    [
      Role,
      role,
      { rules: [{ verbs: ['get'], apiGroups: [''], resources: ['configmaps'], resourceNames: [key.name] }] },
    ],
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
