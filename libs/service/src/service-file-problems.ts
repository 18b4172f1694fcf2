import { didYouMean } from '@orrery/runtime';
import type { ServiceFile } from './service-file.ts';

/** A sentence for each setting that a built-in service does not have. */
export function unknownSettings(service: object, { settings }: ServiceFile<unknown>): string[] {
  if (!('settingNames' in service)) return [];
  const known = Object.keys(Object(service.settingNames));
  const unknown = Object.keys(Object(settings)).filter((name) => !known.includes(name));
  return unknown.map((name) => `the setting "${name}" is unknown, and ignored${didYouMean(name, known)}`);
}

/** Why this replica of a workload that was scaled too far must not start. */
export function surplusReason({ instance, replicaLimit }: ServiceFile<unknown>): string | undefined {
  const ordinal = Number(/-(\d+)$/.exec(instance)?.[1]);
  const isSurplus = replicaLimit?.count !== undefined && ordinal > replicaLimit.count;
  return isSurplus ? `${instance} stays idle: ${replicaLimit.reason}` : undefined;
}
