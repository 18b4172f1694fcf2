import { Quantity } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import { amountOf, type ConfigurationFields } from './configuration-fields.ts';

/** What can run low, the most urgent first, with the node's condition and the resource's name in messages. */
export const signals = {
  'memory.available': { condition: 'MemoryPressure', resource: 'memory' },
  'allocatableMemory.available': { condition: 'MemoryPressure', resource: 'memory' },
  'nodefs.available': { condition: 'DiskPressure', resource: 'ephemeral-storage' },
  'imagefs.available': { condition: 'DiskPressure', resource: 'ephemeral-storage' },
  'nodefs.inodesFree': { condition: 'DiskPressure', resource: 'inodes' },
  'imagefs.inodesFree': { condition: 'DiskPressure', resource: 'inodes' },
  'pid.available': { condition: 'PIDPressure', resource: 'pids' },
} as const;

export type Signal = keyof typeof signals;
export type Pressure = (typeof signals)[Signal]['condition'];
export type StarvedResource = (typeof signals)[Signal]['resource'];

/** An amount, or a share of the capacity between 0 and 1. */
export type Level = Quantity | number;

export interface Threshold {
  readonly signal: Signal;
  /** Met while less than this is available. */
  readonly level: Level;
  /** Once met, it stays so until this much more is available. */
  readonly reclaimMin: Level;
  /** How long it has to be met before pods go; 0 for a hard threshold. */
  readonly graceMs: Milliseconds;
}

export interface EvictionPolicy {
  /** In the order of `signals`, hard before soft. */
  readonly thresholds: readonly Threshold[];
  /** How long a condition outlasts its cause. */
  readonly transitionMs: Milliseconds;
  /** The most that a pod gets to stop under a soft threshold. */
  readonly podGraceSecondsMax: number;
}

/** `evictionHard` of a real node. Amounts where upstream has 10 % and 15 % of the disk: a laptop with 50 GB free is in no need. */
export const defaultEvictionHard = {
  'memory.available': '100Mi',
  'nodefs.available': '200Mi',
  'nodefs.inodesFree': '1k',
};

export function readEvictionPolicy(fields: ConfigurationFields): EvictionPolicy {
  const hard = levels(fields.object('evictionHard'));
  const soft = levels(fields.object('evictionSoft'));
  const reclaims = levels(fields.object('evictionMinimumReclaim'));
  const graces = fields.object('evictionSoftGracePeriod');
  const thresholds: Threshold[] = [];
  for (const signal of Object.keys(signals) as Signal[]) {
    // The hard threshold of the machine's memory also holds for the part of it that pods may use.
    const named = signal === 'allocatableMemory.available' && !hard.has(signal) ? 'memory.available' : signal;
    const [hardLevel, softLevel, reclaimMin = 0] = [hard.get(named), soft.get(signal), reclaims.get(named)];
    if (hardLevel) thresholds.push({ signal, level: hardLevel, reclaimMin, graceMs: 0 });
    if (!softLevel) continue;
    const graceMs = graces.duration(signal) ?? graces.refuse(signal, 'is required for a soft threshold');
    thresholds.push({ signal, level: softLevel, reclaimMin, graceMs });
  }
  return {
    thresholds,
    transitionMs: fields.duration('evictionPressureTransitionPeriod') || 300_000,
    podGraceSecondsMax: fields.integer('evictionMaxPodGracePeriod') ?? 0,
  };
}

export function levelAmount(level: Level, capacity: number): Quantity {
  return typeof level === 'number' ? Quantity.of(Math.floor(level * capacity), 'binarySI') : level;
}

function levels(fields: ConfigurationFields): Map<string, Level | undefined> {
  const unknown = fields.names.find((name) => !Object.hasOwn(signals, name));
  if (unknown) fields.refuse(unknown, `is no eviction signal; there are ${Object.keys(signals).join(', ')}`);
  return new Map(fields.names.map((name) => [name, fields.read(name, 'a quantity or a percentage', levelOf)]));
}

/** `0%` and `100%` both switch a threshold off. */
function levelOf(value: unknown): Level | undefined {
  if (typeof value !== 'string' || !/^\d+(\.\d+)?%$/.test(value)) return amountOf(value);
  const share = Number.parseFloat(value) / 100;
  return share > 1 ? undefined : share % 1;
}
