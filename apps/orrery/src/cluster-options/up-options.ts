import { resolve } from 'node:path';
import type { ReleaseChoice } from '@orrery/api/basics';
import { absoluteNatsUrl, UsageError } from '@orrery/cluster/basics';
import type { ProxyMode, SimulatedBackendMode } from '@orrery/service';
import type { Values } from '../command-line/command.ts';
import { listed, oneOf, wholeNumber } from '../command-line/option-values.ts';
import { type ApiFiles, apiFileFlags } from './api-files.ts';
import { controlOptions } from './control-options.ts';
import { type RecorderOptions, recorderOptions } from './history-options.ts';
import { type HostOptions, hostOptions } from './host-options.ts';
import { type LogOptions, logOptions } from './log-options.ts';
import { nodeNameOptions } from './node-name-options.ts';
import { releaseOptions } from './release-options.ts';
import type { clusterFlags } from './up-flags.ts';

export const nodesMax = 250;

type UpValues = Values<typeof clusterFlags>;

/** How `orrery up` is to run a cluster. */
export interface UpOptions extends ReleaseChoice, HostOptions {
  /** `auto`: NATS where nats-server is installed, the in-memory bus elsewhere. */
  readonly bus: 'auto' | 'nats' | 'memory';
  /** The user's own NATS, with absolute paths. Default: the launcher runs nats-server. */
  readonly natsUrl?: string;
  /** Every service a process of its own instead of all in one. */
  readonly processes: boolean;
  /** The services of all simulated nodes share one process. Default: each has its own. */
  readonly nodeProcesses?: 'shared';
  /** Three NATS servers, storage members and API servers, two controller managers and schedulers. Default: one of each. */
  readonly topology?: 'ha';
  /** `auto`: real containers where the machine can, simulated ones elsewhere. */
  readonly containers: 'auto' | 'runc' | 'simulated';
  /** See `PlannedCluster`. */
  readonly addOns?: boolean;
  readonly simulatedBackends?: SimulatedBackendMode;
  readonly runStrict?: boolean;
  /** Default: on with simulated pods. */
  readonly controlApi?: boolean;
  /** Of a new cluster's clock, in RFC 3339. Default: the real time. */
  readonly startTime?: string;
  readonly recorder?: RecorderOptions;
  /** Where logs are shipped. */
  readonly logs?: LogOptions;
  readonly nodes: number;
  /** Of the first nodes; the others are `node-N`. */
  readonly nodeNames?: readonly string[];
  /** Set by the launcher, for a cluster from `orrery import`. */
  readonly imported?: boolean;
  /** Set by the launcher, for real containers in a user namespace. */
  readonly rootless?: boolean;
  readonly storageReplicas: number;
  /** `etcd://…`: an etcd cluster keeps the objects, and no storage service runs. Default: our own storage. */
  readonly storage?: string;
  /** Storage serves etcd's clients as well: the first member on this port of loopback, the next ones on the next. Default: it does not. */
  readonly etcdPort?: number;
  /** Of the API; 0: `up` chooses a free one. */
  readonly port: number;
  /** As upstream's `--controllers`: `*`, `NAME`, `-NAME`. Default: those that are on by default. */
  readonly controllers?: readonly string[];
  /** How many ended pods are kept; 0: all. */
  readonly terminatedPodGcThreshold?: number;
  /** Where metrics and health are served; 0: nowhere. Default: upstream's ports, where containers are real or services have processes of their own. */
  readonly controllerManagerPort?: number;
  readonly schedulerPort?: number;
  /** 0: a free one. */
  readonly dashboardPort?: number;
  /** Addresses of DNS servers that pods ask first. Default: the machine's own. */
  readonly clusterDns?: readonly string[];
  readonly dualStack?: boolean;
  /** Addresses of this machine that its node has, IPv4 first. With them, other machines can join. */
  readonly nodeIps?: readonly string[];
  readonly cni?: 'none';
  /** A URL, or `none`. */
  readonly cloudProvider?: string;
  readonly proxyMode?: ProxyMode;
  /** See `PlannedCluster`. */
  readonly runtimeSocket?: string;
  /** A file with a `KubeletConfiguration`. */
  readonly kubeletConfig?: string;
  /** Absolute paths of the modules of `--service`. */
  readonly userServices?: readonly string[];
  /** Services and instances that do not run. */
  readonly without?: readonly string[];
  /** As the API server's `runtimeConfig`: `api/beta=true`, `resource.k8s.io/v1beta2=true`. Default: stable versions. */
  readonly runtimeConfig?: readonly string[];
  /** Admission plugins that run, or do not, other than by default. */
  readonly admission?: { readonly enable: readonly string[]; readonly disable: readonly string[] };
  /** Files that upstream's API server reads, by its flags. */
  readonly apiFiles?: ApiFiles;
  /** A file with a `Policy` of `audit.k8s.io/v1`. Absent: no audit log. */
  readonly auditPolicy?: string;
  /** URL of the OTLP receiver of traces. */
  readonly otlpEndpoint?: string;
  /** A file that upstream's scheduler reads, and plugins of users as `NAME=MODULE`. */
  readonly schedulerConfig?: string;
  readonly schedulerPlugins?: readonly string[];
}

/** Throws `UsageError`. */
export function upOptions(values: UpValues): UpOptions {
  if (oneOf('topology', values.topology ?? 'single', ['single', 'ha']) === 'single') return singleOptions(values);
  if (values.bus === 'memory') throw new UsageError('--topology ha needs --bus nats: its services are processes');
  const { storage, 'storage-replicas': replicas = storage === undefined ? '3' : undefined } = values;
  if (storage === undefined && replicas !== '3') {
    throw new UsageError('--topology ha has three storage members; leave out --storage-replicas');
  }
  return { ...singleOptions({ ...values, processes: true, 'storage-replicas': replicas }), topology: 'ha' };
}

function singleOptions(values: UpValues): UpOptions {
  const bus = oneOf('bus', values.bus, ['auto', 'nats', 'memory']);
  const containers = oneOf('containers', values.containers, ['auto', 'runc', 'simulated']);
  if (bus === 'memory' && values.processes) {
    throw new UsageError(
      '--bus memory and --processes exclude each other: an in-memory bus does not leave its process',
    );
  }
  const storage = storageOption(values);
  const storageReplicas = wholeNumber('storage-replicas', values['storage-replicas'] ?? '1', 1, 5);
  if (storageReplicas % 2 === 0) {
    throw new UsageError(
      `--storage-replicas must be 1, 3 or 5, not ${storageReplicas}: an even number tolerates no more failures`,
    );
  }
  const etcdPort = values['etcd-port'];
  if (storage !== undefined && etcdPort !== undefined) {
    throw new UsageError('--storage and --etcd-port exclude each other: no storage service runs beside etcd');
  }
  return {
    bus,
    containers,
    storageReplicas,
    ...(storage !== undefined && { storage }),
    ...(etcdPort !== undefined && { etcdPort: wholeNumber('etcd-port', etcdPort, 1, 65_535 - storageReplicas) }),
    processes: values.processes,
    ...(values['node-processes'] === 'shared' && { nodeProcesses: 'shared' }),
    nodes: wholeNumber('nodes', values.nodes, 1, nodesMax),
    port: wholeNumber('port', values.port ?? '6443', 0, 65_535),
    recorder: recorderOptions(values['history-size'], values['history-age']),
    ...natsOption(values),
    ...nodeNameOptions(values),
    ...logOptions(values),
    ...simulationOptions(values),
    ...(values['run-strict'] && { runStrict: true }),
    ...controlOptions(values),
    ...controllerOptions(values),
    ...monitoringOptions(values),
    ...clusterDnsOption(values['cluster-dns']),
    ...networkOptions(values),
    ...hostOptions(values),
    ...cloudOption(values['cloud-provider']),
    ...nodeOptions(values),
    ...(values.service && { userServices: values.service.map((file) => resolve(file)) }),
    ...runtimeOption(values),
    ...releaseOptions(values),
    ...apiOptions(values),
    ...(values['otlp-endpoint'] !== undefined && { otlpEndpoint: values['otlp-endpoint'] }),
    ...schedulerOptions(values),
  };
}

function natsOption({ 'nats-url': url, bus }: UpValues): Pick<UpOptions, 'natsUrl'> {
  if (url === undefined) return {};
  if (bus === 'memory') throw new UsageError('--bus memory and --nats-url exclude each other');
  return { natsUrl: absoluteNatsUrl(url, '.') };
}

function simulationOptions({ 'simulated-backends': mode }: UpValues): Pick<UpOptions, 'addOns' | 'simulatedBackends'> {
  if (mode === undefined) return { addOns: true };
  return { addOns: true, simulatedBackends: oneOf('simulated-backends', mode, ['healthy', 'unreachable'] as const) };
}

function controllerOptions(values: UpValues): Pick<UpOptions, 'controllers' | 'terminatedPodGcThreshold'> {
  const { controllers, 'terminated-pod-gc-threshold': threshold } = values;
  return {
    ...(controllers !== undefined && { controllers: listed(controllers) }),
    ...(threshold !== undefined && {
      terminatedPodGcThreshold: wholeNumber('terminated-pod-gc-threshold', threshold, 0, 2 ** 31 - 1),
    }),
  };
}

/** What is chosen about the services of nodes. */
export type NodeOptions = Pick<UpOptions, 'proxyMode' | 'kubeletConfig' | 'without'>;

function nodeOptions(values: UpValues): NodeOptions {
  const { 'proxy-mode': mode, 'kubelet-config': kubeletConfig, without } = values;
  return {
    ...(mode !== undefined && {
      proxyMode: oneOf<ProxyMode>('proxy-mode', mode, ['iptables', 'nftables', 'ipvs', 'userspace']),
    }),
    ...(kubeletConfig !== undefined && { kubeletConfig }),
    ...(without !== undefined && { without: listed(without) }),
  };
}

function runtimeOption(values: UpValues): Pick<UpOptions, 'runtimeSocket'> {
  const { 'container-runtime-endpoint': endpoint, nodes, bus, containers } = values;
  if (endpoint === undefined) return {};
  const runtimeSocket = endpoint.replace(/^unix:\/\//, '');
  if (!runtimeSocket.startsWith('/'))
    throw new UsageError(`--container-runtime-endpoint must be unix:///PATH or an absolute path, not "${endpoint}"`);
  if (Number(nodes) !== 1) throw new UsageError('--container-runtime-endpoint makes this host one node; omit --nodes');
  if (bus === 'memory' || containers === 'simulated')
    throw new UsageError(
      '--container-runtime-endpoint runs real containers; omit --bus memory and --containers simulated',
    );
  return { runtimeSocket };
}

function networkOptions(values: UpValues): Pick<UpOptions, 'dualStack' | 'nodeIps' | 'cni'> {
  const { 'dual-stack': dualStack, 'node-ip': nodeIp, cni = 'orrery' } = values;
  if (nodeIp !== undefined && Number(values.nodes) !== 1) {
    throw new UsageError('--node-ip makes this host one node; omit --nodes, and add others with orrery join');
  }
  return {
    ...(dualStack && { dualStack }),
    ...(nodeIp !== undefined && { nodeIps: nodeIp.split(',') }),
    ...(oneOf('cni', cni, ['orrery', 'none']) === 'none' && { cni: 'none' }),
  };
}

function cloudOption(cloudProvider: string | undefined): Pick<UpOptions, 'cloudProvider'> {
  if (cloudProvider === undefined) return {};
  if (cloudProvider === 'none' || /^https?:$/.test(URL.parse(cloudProvider)?.protocol ?? '')) return { cloudProvider };
  throw new UsageError(`--cloud-provider must be none or a URL with http or https, not "${cloudProvider}"`);
}

function monitoringOptions(
  values: UpValues,
): Pick<UpOptions, 'controllerManagerPort' | 'schedulerPort' | 'dashboardPort'> {
  const portOf = (option: 'controller-manager-port' | 'scheduler-port' | 'dashboard-port'): number | undefined =>
    values[option] === undefined ? undefined : wholeNumber(option, values[option], 0, 65_535);
  const controllerManagerPort = portOf('controller-manager-port');
  const schedulerPort = portOf('scheduler-port');
  const dashboardPort = portOf('dashboard-port');
  return {
    ...(dashboardPort !== undefined && { dashboardPort }),
    ...(controllerManagerPort !== undefined && { controllerManagerPort }),
    ...(schedulerPort !== undefined && { schedulerPort }),
  };
}

function schedulerOptions(values: UpValues): Pick<UpOptions, 'schedulerConfig' | 'schedulerPlugins'> {
  const schedulerConfig = values['scheduler-config'];
  const schedulerPlugins = values['scheduler-plugin'];
  const wrong = schedulerPlugins?.find((text) => !/^[^=]+=./.test(text));
  if (wrong !== undefined) throw new UsageError(`--scheduler-plugin must be NAME=MODULE, not "${wrong}"`);
  return { ...(schedulerConfig && { schedulerConfig }), ...(schedulerPlugins && { schedulerPlugins }) };
}

/** The URL of an etcd cluster; `up` and `run` read it whole. */
function storageOption(values: UpValues): string | undefined {
  const { storage } = values;
  if (storage === undefined) return undefined;
  if (values['storage-replicas'] !== undefined) {
    throw new UsageError('--storage and --storage-replicas exclude each other: no storage service runs beside etcd');
  }
  if (!storage.startsWith('etcd://')) throw new UsageError(`--storage must be etcd://HOST:PORT…, not "${storage}"`);
  return storage;
}

/** Only what was asked for. */
function apiOptions(values: UpValues): Pick<UpOptions, 'runtimeConfig' | 'admission' | 'apiFiles' | 'auditPolicy'> {
  const runtimeConfig = listed(values['runtime-config']);
  const enable = listed(values['enable-admission-plugins']);
  const disable = listed(values['disable-admission-plugins']);
  const files = apiFileFlags.flatMap((flag) => (values[flag] === undefined ? [] : [[flag, values[flag]] as const]));
  const auditPolicy = values['audit-policy'];
  return {
    ...(runtimeConfig.length > 0 && { runtimeConfig }),
    ...(enable.length + disable.length > 0 && { admission: { enable, disable } }),
    ...(files.length > 0 && { apiFiles: Object.fromEntries(files) }),
    ...(auditPolicy !== undefined && { auditPolicy }),
  };
}

function clusterDnsOption(value: string): Pick<UpOptions, 'clusterDns'> {
  const clusterDns = listed(value);
  const wrong = clusterDns.find((address) => !/^(\d{1,3}(\.\d{1,3}){3}|[\da-f]*:[\da-f:]*)$/i.test(address));
  if (wrong !== undefined) throw new UsageError(`--cluster-dns must be a list of IP addresses, not "${wrong}"`);
  return clusterDns.length === 0 ? {} : { clusterDns };
}
