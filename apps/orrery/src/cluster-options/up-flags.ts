import type { Flags } from '../command-line/command.ts';
import { timeoutFlag } from '../command-line/timeout-flag.ts';
import { apiFileOptions } from './api-files.ts';

/** Flags that shape a cluster: `up` hands them to `run`. */
export const clusterFlags = {
  bus: {
    value: 'auto|nats|memory',
    default: 'auto',
    about: 'auto: NATS where nats-server is installed\nmemory: one process, no broker, simulated pods',
  },
  processes: { about: 'every service its own process' },
  topology: { value: 'single|ha', about: 'ha: the control plane as on three machines, of which one may die' },
  containers: { value: 'auto|runc|simulated', default: 'auto', about: 'auto: real ones as root on Linux' },
  'simulated-backends': {
    value: 'healthy|unreachable',
    about: 'webhooks and APIServices of simulated pods: allow everything, or fail (default healthy)',
  },
  nodes: { value: 'N', default: '1', about: 'how many nodes; over 5 are simulated without --containers runc' },
  port: { value: 'N', about: 'of the API; 0: a free one (default 6443; 0 with a name or --ephemeral)' },
  controllers: { value: 'LIST', about: "as upstream's: * for the usual ones, NAME adds one, -NAME leaves one out" },
  'terminated-pod-gc-threshold': { value: 'N', about: 'so many ended pods are kept; 0: all (default 12500)' },
  'storage-replicas': { value: '1|3|5', about: 'members of storage (default 1)' },
  storage: {
    value: 'URL',
    about: 'an etcd cluster keeps the objects:\netcd://HOST:PORT[,HOST:PORT…][/PREFIX][?ca=FILE&cert=FILE&key=FILE]',
  },
  'etcd-port': { value: 'N', about: 'storage serves etcdctl on 127.0.0.1:N; certificates are in the data folder' },
  'controller-manager-port': {
    value: 'N',
    about:
      'of /metrics, /healthz and /configz; 0 for none\n(default 10257 with real containers or --processes, unless --port is 0)',
  },
  'scheduler-port': { value: 'N', about: 'the same for the scheduler (10259)' },
  'cluster-dns': {
    value: 'LIST',
    default: '',
    about: "addresses of DNS servers for pods, instead of the cluster's own",
  },
  'dual-stack': { about: 'nodes, pods and services have IPv6 addresses too' },
  'node-ip': { value: 'IPV4[,IPV6]', about: 'an address of this machine, at which others can join its one node' },
  cni: { value: 'orrery|none', about: 'none: the nodes wait for a network plugin of yours' },
  'proxy-mode': { value: 'iptables|nftables|ipvs|userspace', about: 'of kube-proxy (default iptables)' },
  'cloud-provider': {
    value: 'URL',
    about: 'of a cloud that speaks HTTP, or none (default: this machine, for real nodes)',
  },
  'kubelet-config': { value: 'FILE', about: "as upstream's kubelet reads it" },
  without: { value: 'LIST', about: 'services or instances that do not run: kube-proxy,kubelet-node-2' },
  'runtime-config': { value: 'LIST', default: '', about: 'APIs beyond the stable ones: api/beta=true,…' },
  'enable-admission-plugins': { value: 'LIST', default: '', about: 'beside the default ones' },
  'disable-admission-plugins': { value: 'LIST', default: '', about: 'of the default ones' },
  ...apiFileOptions,
  'audit-policy': { value: 'FILE', about: 'writes services/apiserver-1/audit.log in the data folder' },
  'scheduler-config': { value: 'FILE', about: "as upstream's scheduler reads it" },
  'scheduler-plugin': { value: 'NAME=MODULE', multiple: true, about: 'adds a plugin of yours; may be repeated' },
} satisfies Flags;

const ownedFlags = {
  owner: { value: 'PID', about: 'the cluster stops when this process ends' },
  ...clusterFlags,
} satisfies Flags;

export const runFlags = {
  ...ownedFlags,
  'take-over': { about: 'in the place of the launcher that runs' },
} satisfies Flags;

export const upFlags = {
  'kubeconfig-merge': { about: 'make it the current context of ~/.kube/config, until orrery down' },
  ephemeral: { about: 'a throwaway cluster, by default with --bus memory; runs until Ctrl-C' },
  detach: { short: 'd', about: 'with --ephemeral: return when it is ready; it ends with the calling process' },
  ...timeoutFlag('5m'),
  ...ownedFlags,
} satisfies Flags;
