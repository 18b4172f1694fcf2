import { serverPortRange } from '../cluster-plan/server-port-range.ts';
import type { ClusterSpec, SpecField } from './cluster-spec.ts';
import * as values from './field-values.ts';
import { historyAgeMs, historyBytes } from './history-limits.ts';
import { nodeMount, publishedPort } from './host-mappings.ts';
import { unresponsiveLimit } from './unresponsive-limit.ts';
import {
  choice,
  configFile,
  integer,
  list,
  onOff,
  parsedBy,
  repeated,
  text,
  textFile,
  textOrNumber,
  toggle,
  toggleOnByDefault,
  type ValueKind,
} from './value-kinds.ts';

export const nodesMax = 250;

export interface FieldEntry<T = unknown> {
  /** Of `orrery up`. */
  readonly flag: string;
  readonly kind: ValueKind<T>;
  /** The value that asks for nothing, so that every mode accepts it. It says the same as none, unless `isOpposite`. */
  readonly usual?: T;
  /** The usual value switches off a default of `defaultsOf`. */
  readonly isOpposite?: true;
  /** The file is never copied into a data directory or printed, unless the user asks for a fork or a backup. */
  readonly isSecret?: true;
  /** The API server reloads the file, so only the file itself knows the cluster's current configuration. */
  readonly isReloaded?: true;
}

/** How each field is written and checked. */
export const specFields = {
  kubernetesVersion: { flag: 'kubernetes-version', kind: values.version },
  featureGates: { flag: 'feature-gates', kind: values.gates },
  bus: { flag: 'bus', kind: choice('auto', 'nats', 'memory'), usual: 'auto' },
  natsUrl: { flag: 'nats-url', kind: values.natsUrl },
  topology: { flag: 'topology', kind: choice('single', 'ha'), usual: 'single' },
  processes: { flag: 'processes', kind: toggle, usual: false },
  nodeProcesses: { flag: 'node-processes', kind: choice('separate', 'shared'), usual: 'separate', isOpposite: true },
  restartUnresponsive: {
    flag: 'restart-unresponsive',
    kind: text(parsedBy(unresponsiveLimit)),
    usual: 'off',
    isOpposite: true,
  },
  containers: { flag: 'containers', kind: choice('auto', 'runc', 'simulated'), usual: 'auto' },
  simulatedBackends: { flag: 'simulated-backends', kind: choice('auto', 'healthy', 'unreachable') },
  classlessVolumes: { flag: 'classless-volumes', kind: values.classlessVolumes, usual: 'ignored' },
  runStrict: { flag: 'run-strict', kind: toggleOnByDefault, usual: true },
  controlApi: { flag: 'control-api', kind: onOff },
  startTime: { flag: 'start-time', kind: values.time },
  nodes: { flag: 'nodes', kind: integer(1, nodesMax), usual: 1 },
  nodeNames: { flag: 'node-names', kind: values.nodeNameList },
  port: { flag: 'port', kind: values.port },
  controllers: { flag: 'controllers', kind: list() },
  terminatedPodGcThreshold: { flag: 'terminated-pod-gc-threshold', kind: integer(0, 2 ** 31 - 1) },
  storageReplicas: { flag: 'storage-replicas', kind: values.memberCount, usual: 1 },
  storage: { flag: 'storage', kind: values.etcdUrl },
  historySize: { flag: 'history-size', kind: textOrNumber(parsedBy(historyBytes)) },
  historyAge: { flag: 'history-age', kind: text(parsedBy(historyAgeMs)) },
  logElasticsearch: { flag: 'log-elasticsearch', kind: values.logUrl },
  logOtlp: { flag: 'log-otlp', kind: values.logUrl },
  logLoki: { flag: 'log-loki', kind: values.logUrl },
  logConfig: { flag: 'log-config', kind: configFile, isSecret: true },
  etcdPort: { flag: 'etcd-port', kind: integer(1, 65_534) },
  dashboardPort: { flag: 'dashboard-port', kind: values.port },
  controllerManagerPort: { flag: 'controller-manager-port', kind: values.port },
  schedulerPort: { flag: 'scheduler-port', kind: values.port },
  clusterDns: { flag: 'cluster-dns', kind: values.addresses, usual: [] },
  publish: { flag: 'publish', kind: repeated(parsedBy(publishedPort)), usual: [] },
  nodeMounts: { flag: 'node-mount', kind: repeated(parsedBy(nodeMount)), usual: [] },
  driverCapabilities: { flag: 'driver-capabilities', kind: values.capabilityList, usual: [] },
  hostPaths: { flag: 'host-paths', kind: choice('host', 'node'), usual: 'host', isOpposite: true },
  likeKind: { flag: 'like-kind', kind: text(), usual: '' },
  dualStack: { flag: 'dual-stack', kind: toggle, usual: false },
  runtimeSocket: { flag: 'container-runtime-endpoint', kind: values.socket },
  cni: { flag: 'cni', kind: choice('orrery', 'none'), usual: 'orrery' },
  nodeIps: { flag: 'node-ip', kind: list(undefined, (addresses) => addresses.split(',')) },
  tlsSans: { flag: 'tls-san', kind: values.serverNames, usual: [] },
  loadBalancerCidr: { flag: 'load-balancer-cidr', kind: values.addressPool },
  announceWithoutQuorum: { flag: 'announce-without-quorum', kind: toggleOnByDefault, usual: false, isOpposite: true },
  podTraffic: { flag: 'pod-traffic', kind: choice('routed', 'tunneled'), usual: 'routed', isOpposite: true },
  serverPorts: { flag: 'server-ports', kind: text(parsedBy(serverPortRange)), usual: 'random', isOpposite: true },
  proxyMode: { flag: 'proxy-mode', kind: choice('iptables', 'nftables', 'ipvs', 'userspace') },
  cloudProvider: { flag: 'cloud-provider', kind: values.cloudUrl },
  kubeletConfig: { flag: 'kubelet-config', kind: configFile },
  userServices: { flag: 'service', kind: values.modules, usual: [] },
  without: { flag: 'without', kind: list(), usual: [] },
  runtimeConfig: { flag: 'runtime-config', kind: list(), usual: [] },
  enableAdmissionPlugins: { flag: 'enable-admission-plugins', kind: list(), usual: [] },
  disableAdmissionPlugins: { flag: 'disable-admission-plugins', kind: list(), usual: [] },
  admissionControlConfigFile: { flag: 'admission-control-config-file', kind: configFile },
  authenticationConfig: { flag: 'authentication-config', kind: configFile },
  authorizationConfig: { flag: 'authorization-config', kind: configFile, isReloaded: true },
  authorizationPolicyFile: { flag: 'authorization-policy-file', kind: textFile },
  encryptionProviderConfig: { flag: 'encryption-provider-config', kind: configFile, isSecret: true, isReloaded: true },
  tokenAuthFile: { flag: 'token-auth-file', kind: textFile, isSecret: true },
  tracingConfigFile: { flag: 'tracing-config-file', kind: configFile },
  auditPolicy: { flag: 'audit-policy', kind: configFile },
  otlpEndpoint: { flag: 'otlp-endpoint', kind: text() },
  schedulerConfig: { flag: 'scheduler-config', kind: configFile, usual: '' },
  schedulerPlugins: { flag: 'scheduler-plugin', kind: values.namedModules, usual: [] },
} as const satisfies { readonly [Field in SpecField]: FieldEntry<NonNullable<ClusterSpec[Field]>> };

/** The flag of a field. */
export type SpecFlag<Field extends SpecField = SpecField> = (typeof specFields)[Field]['flag'];

export const fieldEntries = Object.entries(specFields) as [SpecField, FieldEntry][];

export function fieldOfFlag(flag: string): SpecField | undefined {
  return fieldEntries.find(([, entry]) => entry.flag === flag)?.[0];
}

/** A specification with what `change` returns for each field that `source` has. `undefined` leaves the field out, as are all that are no fields. */
export function mapFields(
  source: ClusterSpec,
  change: (value: unknown, entry: FieldEntry, field: SpecField) => unknown = (value) => value,
): ClusterSpec {
  return Object.fromEntries(
    fieldEntries.flatMap(([field, entry]) => {
      const value = source[field] === undefined ? undefined : change(source[field], entry, field);
      return value === undefined ? [] : [[field, value]];
    }),
  );
}

/** Without the fields that ask for nothing. */
export function withoutUsual(spec: ClusterSpec): ClusterSpec {
  return mapFields(spec, (value, entry) => (isUsual(value, entry) ? undefined : value));
}

/** Without the fields that say no more than their absence. */
export function withoutRedundant(spec: ClusterSpec): ClusterSpec {
  return mapFields(spec, (value, entry) => (isUsual(value, entry) && !entry.isOpposite ? undefined : value));
}

function isUsual(value: unknown, { usual }: FieldEntry): boolean {
  return JSON.stringify(value) === JSON.stringify(usual);
}

export function withoutFields(spec: ClusterSpec, fields: readonly SpecField[]): ClusterSpec {
  return mapFields(spec, (value, _, field) => (fields.includes(field) ? undefined : value));
}
