import { type SpecField, type SpecFlag, specFields } from '@orrery/cluster/basics';
import type { Call, Flag, Flags, Values } from '../command-line/command.ts';
import { timeoutFlag } from '../command-line/option-values.ts';
import { localBinaryFlags } from './local-binary-flags.ts';

export const releaseFlags = {
  'kubernetes-version': {
    value: 'VERSION',
    about: 'such as 1.33 or 1.36 (default for a new cluster: 1.38)',
  },
  'feature-gates': { value: 'LIST', multiple: true, about: "upstream's gates for API fields: ImageVolume=true,…" },
} satisfies Flags;

export const logFlags = {
  'log-elasticsearch': { value: 'URL', about: 'ship logs to Elasticsearch or OpenSearch' },
  'log-otlp': { value: 'URL', about: 'ship logs to an OTLP/HTTP receiver' },
  'log-loki': { value: 'URL', about: 'ship logs to Loki' },
  'log-config': { value: 'FILE', about: 'log destinations with credentials and CAs, and the buffer size' },
} satisfies Flags;

/** Flags of upstream's API server that name a file which Orrery's reads as well. */
export const apiFileFlags = [
  'admission-control-config-file',
  'authentication-config',
  'authorization-config',
  'authorization-policy-file',
  'encryption-provider-config',
  'token-auth-file',
  'tracing-config-file',
] as const;

const apiFileOptions = Object.fromEntries(
  apiFileFlags.map((flag) => [flag, { value: 'FILE', about: 'as for kube-apiserver' }]),
) as Readonly<Record<(typeof apiFileFlags)[number], { readonly value: string; readonly about: string }>>;

/** The flag of each field of a specification. */
export const clusterFlags = {
  ...releaseFlags,
  bus: {
    value: 'auto|nats|memory',
    default: 'auto',
    about: 'auto: NATS where nats-server is installed\nmemory: one process, no broker, by default simulated pods',
  },
  'nats-url': {
    value: 'URL',
    about:
      'use your own NATS: nats|tls://HOST:PORT[,HOST:PORT…][?creds=FILE&ca=FILE];\nalso nkey, token-file, user with password-file, and cert with key',
  },
  processes: { about: 'run each service in its own process' },
  'node-processes': {
    value: 'separate|shared',
    about: 'with --processes, simulated nodes share one further process, or have their own (default shared)',
  },
  'restart-unresponsive': {
    value: 'DURATION|off',
    about: 'with --processes, restart one that has not responded for so long (default 30s)',
  },
  topology: { value: 'single|ha', about: 'ha: a control plane of three machines that tolerates one failure' },
  containers: {
    value: 'auto|runc|simulated',
    default: 'auto',
    about: 'auto: real containers as root on Linux\nrunc: real containers, also without root',
  },
  'simulated-backends': {
    value: 'auto|healthy|unreachable',
    about:
      'webhooks and APIServices of simulated pods: allow everything, or fail\n(default auto: only admission webhooks fail)',
  },
  'classless-volumes': {
    value: 'ignored',
    about: 'restates the default: a PVC without a class gets the default class, as upstream',
  },
  'run-strict': {
    isOnByDefault: true,
    about:
      'fail simulated Jobs, Helm tests and operators that would pass without running\n(default; --run-strict=false lets them pass)',
  },
  'control-api': {
    value: 'on|off',
    about: 'serve control.orrery.dev: clock, snapshots and faults (default: on, unless with --node-ip)',
  },
  'start-time': { value: 'TIME', about: "where a new cluster's clock begins: 2030-01-01T00:00:00Z" },
  nodes: { value: 'N', default: '1', about: 'number of nodes; over 5 are simulated without --containers runc' },
  'node-names': { value: 'LIST', about: "names of a new cluster's first nodes (default node-1,node-2,…)" },
  port: { value: 'N', about: 'API server port; 0: any free port (default 6443; 0 with a name or --ephemeral)' },
  controllers: { value: 'LIST', about: 'controllers to run: * for the defaults, NAME enables, -NAME disables' },
  'terminated-pod-gc-threshold': { value: 'N', about: 'terminated pods to keep; 0: all (default 12500)' },
  'storage-replicas': { value: '1|3|5', about: 'number of Raft members (default 1)' },
  storage: {
    value: 'URL',
    about: 'store objects in etcd:\netcd://HOST:PORT[,HOST:PORT…][/PREFIX][?ca=FILE&cert=FILE&key=FILE]',
  },
  'history-size': { value: 'SIZE', about: 'disk space for recorded history (default 256Mi)' },
  'history-age': {
    value: 'DURATION',
    about: 'how long history is kept (default 24h);\n--without recorder turns history off',
  },
  ...logFlags,
  'etcd-port': { value: 'N', about: 'serve the etcd API on 127.0.0.1:N; certificates are in the data directory' },
  'dashboard-port': {
    value: 'N',
    about:
      "the dashboard's port (default 6480; a free one if that is taken or --port is 0);\n--without dashboard turns the dashboard off",
  },
  'controller-manager-port': {
    value: 'N',
    about:
      'port for /metrics, /healthz and /configz; 0 for none\n(default 10257 with real containers or --processes, unless --port is 0)',
  },
  'scheduler-port': { value: 'N', about: 'the same for the scheduler (10259)' },
  'cluster-dns': {
    value: 'LIST',
    default: '',
    about: 'DNS server addresses for pods, replacing the built-in cluster DNS',
  },
  publish: {
    value: 'MAPPING',
    multiple: true,
    about:
      'forward a port of the host to a NodePort, a hostPort or the Ingress; repeatable:\n[NODE=][ADDRESS:]HOST_PORT:NODE_PORT[/udp] (default address 127.0.0.1)',
  },
  'node-mount': {
    value: 'MAPPING',
    multiple: true,
    about: 'where hostPath volumes find a path of the host; repeatable:\n[NODE=]/HOST_PATH:/NODE_PATH[:ro]',
  },
  'driver-capabilities': {
    value: 'LIST',
    about: "with --driver docker: more capabilities for the cluster's container and its pods: SYS_TIME,…",
  },
  'host-paths': {
    value: 'host|node',
    about:
      "node: each node has its own hostPaths, deleted with the cluster (default)\nhost: they are this host's files",
  },
  'like-kind': { value: 'NAME', about: "have the provider IDs and the local-path provisioner of kind's cluster NAME" },
  'dual-stack': { about: 'give nodes, pods and Services IPv6 addresses too' },
  'node-ip': { value: 'IPV4[,IPV6]', about: "this host's address, so that other hosts can join" },
  'tls-san': { value: 'NAME', multiple: true, about: "another name or address for the API server's certificate" },
  'load-balancer-cidr': {
    value: 'CIDR',
    about: "with --node-ip: unused addresses of the hosts' network, for load balancers",
  },
  'announce-without-quorum': {
    isOnByDefault: true,
    about:
      'keep announcing those addresses while most servers are unreachable\n(default; --announce-without-quorum=false releases them)',
  },
  'pod-traffic': {
    value: 'routed|tunneled',
    about: 'routed: use no VXLAN within a subnet, which most clouds do not allow (default tunneled)',
  },
  'server-ports': {
    value: 'FIRST-LAST|random',
    about: "the servers' ports for cluster DNS, the metrics API and Ingress (default 6460-6499)",
  },
  cni: { value: 'orrery|none', about: 'none: install your own CNI plugin' },
  'proxy-mode': { value: 'iptables|nftables|ipvs|userspace', about: 'kube-proxy mode (default iptables)' },
  'cloud-provider': {
    value: 'URL',
    about: 'an HTTP cloud provider, or none (default: the local provider)',
  },
  'container-runtime-endpoint': {
    value: 'SOCKET',
    about: 'run pods on cri-dockerd, CRI-O or containerd: unix:///run/cri-dockerd.sock',
  },
  'kubelet-config': { value: 'FILE', about: 'a KubeletConfiguration for all nodes' },
  service: { value: 'FILE', multiple: true, about: 'run the service that this module exports on the bus; repeatable' },
  without: { value: 'LIST', about: 'services or instances to omit: kube-proxy,kubelet-node-2' },
  'runtime-config': { value: 'LIST', default: '', about: 'API versions to enable or disable: api/beta=true,…' },
  'enable-admission-plugins': { value: 'LIST', default: '', about: 'plugins to enable in addition to the defaults' },
  'disable-admission-plugins': { value: 'LIST', default: '', about: 'default plugins to disable' },
  ...apiFileOptions,
  'audit-policy': {
    value: 'FILE',
    about: 'an audit Policy; logs to services/apiserver-1/audit.log in the data directory',
  },
  'otlp-endpoint': { value: 'URL', about: 'export traces over OTLP: http://HOST:4318 or grpc://HOST:4317' },
  'scheduler-config': { value: 'FILE', about: 'a KubeSchedulerConfiguration' },
  'scheduler-plugin': { value: 'NAME=MODULE', multiple: true, about: 'load a scheduler plugin; repeatable' },
} satisfies Record<SpecFlag, Flag>;

export const configFlag = {
  config: { value: 'FILE', about: "the cluster's specification, in YAML; flags override it" },
} satisfies Flags;

export const sameConfigFlag = {
  'same-config': {
    isOnByDefault: true,
    about:
      "keep the original's configuration, such as its admission and encryption\n(default; --same-config=false keeps only what the objects depend on)",
  },
} satisfies Flags;

export function flagsOfFields(fields: readonly SpecField[]): Flags {
  return Object.fromEntries(fields.map((field) => specFields[field].flag).map((flag) => [flag, clusterFlags[flag]]));
}

export const foregroundFlag = {
  foreground: {
    about: 'keep running until SIGTERM or Ctrl-C, then do what orrery down does; the default --timeout is 24h',
  },
  reattach: {
    about: 'with --foreground: SIGUSR2 exits and leaves the cluster running, and a running one is not started again',
  },
} satisfies Flags;

export const driverFlags = {
  driver: {
    value: 'native|docker',
    about:
      'docker: run the cluster in one Docker container, with real containers on any host\n(default for a new cluster: $ORRERY_DRIVER, or native)',
  },
  'driver-image': {
    value: 'IMAGE',
    about: 'a ready image for --driver docker (default: $ORRERY_DRIVER_IMAGE, or one built on first use)',
  },
} satisfies Flags;

export const upFlags = {
  ...driverFlags,
  ...foregroundFlag,
  ...configFlag,
  from: { value: 'FILE', about: 'start a new cluster from a file of orrery snapshot export; - is standard input' },
  'kubeconfig-merge': { about: 'make it the current context of ~/.kube/config, until orrery down' },
  ephemeral: { about: 'a throwaway cluster, by default with --bus memory; runs until Ctrl-C' },
  detach: { short: 'd', about: 'with --ephemeral: return when it is ready; it stops when the caller exits' },
  reset: {
    value: 'LIST',
    multiple: true,
    about: 'remembered options to return to their defaults: processes,without; or all',
  },
  ...timeoutFlag('5m'),
  ...localBinaryFlags,
  owner: { value: 'PID', about: 'stop the cluster when this process exits' },
  ...clusterFlags,
} satisfies Flags;

export type UpCall = Call<typeof upFlags>;
export type UpValues = Values<typeof upFlags>;
