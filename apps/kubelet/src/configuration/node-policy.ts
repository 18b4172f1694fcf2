import { isAbsolute } from 'node:path';
import { type Amounts, addAmounts, Quantity, type Taint } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import { sysctlNamespace } from '../admission/sysctls.ts';
import { type BackOffLimits, crashLoopLimits } from '../pod-lifecycle/restart-back-off.ts';
import { ConfigurationFields } from './configuration-fields.ts';
import { type EvictionPolicy, readEvictionPolicy } from './eviction-policy.ts';
import { type HardwarePolicy, readHardwarePolicy } from './hardware-policy.ts';
import { readShutdownStages, type ShutdownStage } from './shutdown-stages.ts';

/** How a node treats its pods: the fields of upstream's `KubeletConfiguration` on that subject, checked and with defaults. */
export interface NodePolicy {
  readonly maxPods: number | undefined;
  /** Processes and threads of one pod; 0: no limit. */
  readonly podPidsLimit: number;
  /** Kept from pods, for the system and for Kubernetes together. */
  readonly reserved: Amounts;
  /** For a runtime that does not tell its own. */
  readonly cgroupDriver: 'cgroupfs' | 'systemd';
  /** False: on cgroup v2, running out of memory ends all processes of a container. */
  readonly singleProcessOomKill: boolean;
  /** Names, and prefixes that end in `*`. */
  readonly allowedUnsafeSysctls: readonly string[];
  readonly restartBackOff: BackOffLimits;
  readonly registerWithTaints: readonly Taint[];
  /** These three stand in for what the launcher says. */
  readonly clusterDns: readonly string[] | undefined;
  readonly clusterDomain: string | undefined;
  readonly statusIntervalMs: Milliseconds | undefined;
  readonly staticPodPath: string | undefined;
  readonly fileCheckIntervalMs: Milliseconds;
  readonly eviction: EvictionPolicy;
  readonly hardware: HardwarePolicy;
  readonly shutdownStages: readonly ShutdownStage[];
}

/** Throws `ConfigurationError`. Fields on other subjects are left to their readers. */
export function readNodePolicy(document: Readonly<Record<string, unknown>> = {}): NodePolicy {
  const fields = new ConfigurationFields(document);
  fields.choice('kind', ['KubeletConfiguration']);
  const reserved = new Map(
    addAmounts(reservation(fields.object('kubeReserved')), reservation(fields.object('systemReserved'))),
  );
  const hardware = readHardwarePolicy(fields, reserved);
  if (hardware.reservedCpus.length > 0) reserved.set('cpu', Quantity.of(hardware.reservedCpus.length));
  return {
    maxPods: fields.integer('maxPods') || undefined,
    podPidsLimit: Math.max(0, fields.integer('podPidsLimit', -1) ?? 0),
    reserved,
    hardware,
    shutdownStages: readShutdownStages(fields),
    cgroupDriver: fields.choice('cgroupDriver', ['cgroupfs', 'systemd']),
    singleProcessOomKill: fields.flag('singleProcessOOMKill') ?? false,
    allowedUnsafeSysctls: unsafeSysctls(fields),
    restartBackOff: restartBackOff(fields.object('crashLoopBackOff')),
    registerWithTaints: fields.objects('registerWithTaints').map(taint),
    staticPodPath: fields.read('staticPodPath', 'an absolute path', (path) =>
      typeof path === 'string' && isAbsolute(path) ? path : undefined,
    ),
    clusterDns: fields.has('clusterDNS') ? fields.texts('clusterDNS') : undefined,
    clusterDomain: fields.text('clusterDomain'),
    statusIntervalMs: fields.duration('nodeStatusUpdateFrequency') || undefined,
    fileCheckIntervalMs: fields.duration('fileCheckFrequency') || 20_000,
    eviction: readEvictionPolicy(fields),
  };
}

function reservation(fields: ConfigurationFields): Amounts {
  const reservable = ['cpu', 'memory', 'ephemeral-storage', 'pid'];
  const unknown = fields.names.find((name) => !reservable.includes(name));
  if (unknown) fields.refuse(unknown, `cannot be reserved, only ${reservable.join(', ')}`);
  return new Map(fields.names.map((name) => [name, fields.quantity(name) ?? Quantity.zero]));
}

function unsafeSysctls(fields: ConfigurationFields): string[] {
  const patterns = fields.texts('allowedUnsafeSysctls');
  const ofMachine = patterns.find((pattern) => sysctlNamespace(pattern) === undefined);
  if (ofMachine !== undefined)
    fields.refuse('allowedUnsafeSysctls', `names "${ofMachine}", which would change the whole machine`);
  return patterns;
}

function restartBackOff(fields: ConfigurationFields): BackOffLimits {
  const max = fields.duration('maxContainerRestartPeriod') ?? crashLoopLimits.max;
  if (max < 1000 || max > crashLoopLimits.max) fields.refuse('maxContainerRestartPeriod', 'must be from 1s to 5m');
  return { initial: Math.min(crashLoopLimits.initial, max), max };
}

function taint(fields: ConfigurationFields): Taint {
  return {
    key: fields.text('key') ?? fields.refuse('key', 'is required'),
    value: fields.text('value'),
    effect: fields.choice('effect', ['NoSchedule', 'PreferNoSchedule', 'NoExecute']),
  };
}
