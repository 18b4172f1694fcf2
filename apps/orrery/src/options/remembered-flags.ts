import { resolve } from 'node:path';
import {
  absoluteValue,
  displacedFields,
  fieldOfFlag,
  specFields,
  specOfFlags,
  UsageError,
} from '@orrery/cluster/basics';
import type { Flags, Values } from '../command-line/command.ts';
import { skim } from '../command-line/command-line.ts';
import { clusterFlags, configFlag } from './up-flags.ts';

/** Flags of `orrery up` as they were given, without defaults: what was left to the host is chosen again at each start. */
export type GivenFlags = Partial<Values<typeof clusterFlags & typeof configFlag>>;

const knownFlags: Flags = { ...clusterFlags, ...configFlag };

/** The data directory stores its version and its clock itself. */
export const oneTimeFields = ['kubernetesVersion', 'startTime'] as const;

/** Those of `given` that a later start repeats, with their paths resolved from `directory`. */
export function flagsToRemember(given: GivenFlags, directory: string): GivenFlags {
  const lasting = Object.entries(given).flatMap(([name, value]) => {
    if (name === 'config') return [[name, resolve(directory, String(value))]];
    const field = fieldOfFlag(name);
    if (field === undefined || oneTimeFields.some((one) => one === field)) return [];
    return [[name, absoluteValue(value, specFields[field], directory)]];
  });
  return Object.fromEntries(lasting);
}

/** The remembered flags that still apply beside `given`. `reset` has names of flags, or `all`. Throws `UsageError`. */
export function inheritedFlags(remembered: GivenFlags, given: GivenFlags, reset: readonly string[]): GivenFlags {
  const unknown = reset.find((name) => name !== 'all' && !Object.hasOwn(knownFlags, name));
  if (unknown !== undefined)
    throw new UsageError(`--reset takes all, or names of options such as nodes,without; not "${unknown}"`);
  if (reset.includes('all')) return {};
  // A flag that the cluster already has is known to go with its others.
  const changed = flagsWhere(given, (name) => remembered[name] !== given[name]);
  const others = flagsWhere(remembered, (name) => !reset.includes(name) && !(name in given));
  const displaced = displacedFields(specOfFlags(others), specOfFlags(changed));
  return flagsWhere(others, (name) => !displaced.some((field) => specFields[field].flag === name));
}

export function flagsIn(args: readonly string[]): GivenFlags {
  return { ...skim(args, knownFlags).values };
}

function flagsWhere(flags: GivenFlags, holds: (name: keyof GivenFlags) => boolean): GivenFlags {
  return Object.fromEntries(Object.entries(flags).filter(([name]) => holds(name as keyof GivenFlags)));
}
