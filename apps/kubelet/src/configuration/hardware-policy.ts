import type { Amounts } from '@orrery/api/objects';
import type { ConfigurationFields } from './configuration-fields.ts';
import { parseCpuList } from './cpu-list.ts';

/** The settings of upstream's CPU, memory and topology managers. */
export interface HardwarePolicy {
  /** Of `cpu` and `memory`, those of which Guaranteed pods get parts for themselves. */
  readonly pinned: readonly string[];
  /** Empty: the first ones, as many as are reserved. */
  readonly reservedCpus: readonly number[];
  /** Bytes by NUMA node. */
  readonly reservedMemory: ReadonlyMap<number, number>;
  readonly alignment: 'none' | 'best-effort' | 'restricted' | 'single-numa-node';
  readonly scope: 'container' | 'pod';
}

export function readHardwarePolicy(fields: ConfigurationFields, reserved: Amounts): HardwarePolicy {
  const pinsCpus = fields.choice('cpuManagerPolicy', ['none', 'static']) === 'static';
  const pinsMemory = fields.choice('memoryManagerPolicy', ['None', 'Static']) === 'Static';
  const reservedCpus =
    fields.read('reservedSystemCPUs', 'a list such as 0-1,4', (value) => parseCpuList(String(value))) ?? [];
  if (pinsCpus && reservedCpus.length === 0 && !reserved.get('cpu')?.sign()) {
    fields.refuse('cpuManagerPolicy', 'static needs cpu in kubeReserved or systemReserved, or reservedSystemCPUs');
  }
  for (const name of ['cpuManagerPolicyOptions', 'topologyManagerPolicyOptions']) {
    if (fields.object(name).names.length > 0) fields.refuse(name, 'are not supported');
  }
  const bytesOfNode = (node: ConfigurationFields) =>
    [node.integer('numaNode') ?? 0, node.object('limits').quantity('memory')?.toNumber() ?? 0] as const;
  return {
    pinned: [...(pinsCpus ? ['cpu'] : []), ...(pinsMemory ? ['memory'] : [])],
    reservedCpus,
    reservedMemory: new Map(fields.objects('reservedMemory').map(bytesOfNode)),
    alignment: fields.choice('topologyManagerPolicy', ['none', 'best-effort', 'restricted', 'single-numa-node']),
    scope: fields.choice('topologyManagerScope', ['container', 'pod']),
  };
}
