import { resolve } from 'node:path';
import { absoluteNatsUrl } from '@orrery/cluster/basics';
import { argumentsOf } from '../cluster-options/run-arguments.ts';
import { clusterFlags } from '../cluster-options/up-flags.ts';
import type { UpOptions } from '../cluster-options/up-options.ts';
import type { Flags, Values } from '../command-line/command.ts';
import { skim, UsageError } from '../command-line/command-line.ts';

/** Flags of `orrery up` as they were given, without defaults: what was left to the host is chosen again at each start. */
export type GivenFlags = Partial<Values<typeof clusterFlags>>;

const knownFlags: Flags = clusterFlags;

/** The data directory stores its version and its clock itself. */
const oneTimeFlags = ['kubernetes-version', 'start-time'];

const needRealContainers = ['containers=runc', 'container-runtime-endpoint', 'node-ip', 'cni=none'];

/** A given flag of either side replaces the remembered ones of the other. */
const exclusions: readonly (readonly [readonly string[], readonly string[]])[] = [
  [['bus=memory'], ['processes', 'nats-url', 'topology=ha', ...needRealContainers]],
  [['containers=simulated'], [...needRealContainers, 'publish', 'node-mount']],
  [['storage'], ['storage-replicas', 'etcd-port']],
];

/** Those of `given` that a later start repeats, with their paths resolved from `directory`. */
export function flagsToRemember(given: GivenFlags, directory: string): GivenFlags {
  const lasting = Object.entries(given).filter(([name]) => name in knownFlags && !oneTimeFlags.includes(name));
  const absolute = (name: string, value: string): string => {
    if (name === 'scheduler-plugin') return value.replace(/(?<==).+/s, (module) => resolve(directory, module));
    if (name === 'nats-url') return absoluteNatsUrl(value, directory);
    if (name === 'storage') return value.replace(/(?<=\?).+/s, (query) => withAbsoluteFiles(query, directory));
    return knownFlags[name]?.value === 'FILE' && value !== '' ? resolve(directory, value) : value;
  };
  return Object.fromEntries(
    lasting.map(([name, value]) => {
      if (typeof value === 'object') return [name, value.map((one) => absolute(name, one))];
      return [name, typeof value === 'string' ? absolute(name, value) : value];
    }),
  );
}

/** The remembered flags that still apply beside `given`. `reset` has names of flags, or `all`. Throws `UsageError`. */
export function inheritedFlags(remembered: GivenFlags, given: GivenFlags, reset: readonly string[]): GivenFlags {
  const unknown = reset.find((name) => name !== 'all' && !Object.hasOwn(knownFlags, name));
  if (unknown !== undefined)
    throw new UsageError(`--reset takes all, or names of options such as nodes,without; not "${unknown}"`);
  if (reset.includes('all')) return {};
  // A flag that the cluster already has is known to go with its others.
  const changed = Object.entries(given).filter(([name, value]) => remembered[name as keyof GivenFlags] !== value);
  const isGiven = (side: readonly string[]) => changed.some((flag) => isAmong(side, flag));
  const excluded = exclusions.flatMap(([one, other]) => [
    ...(isGiven(one) ? other : []),
    ...(isGiven(other) ? one : []),
  ]);
  const replaced = [...reset, ...Object.keys(given), ...excluded];
  return Object.fromEntries(Object.entries(remembered).filter((flag) => !isAmong(replaced, flag)));
}

/** The flags that lead to resolved options, for a cluster whose flags nobody gave or stored. */
export function flagsOf(options: UpOptions): GivenFlags {
  const { topology, nodes, controllerManagerPort, schedulerPort } = options;
  // The only trace of `--port 0`.
  const hasFreePort = controllerManagerPort === 0 && schedulerPort === 0;
  const implied = [
    ...['bus=nats', 'nodes=1', 'storage-replicas=1'],
    ...(nodes === 1 && !options.rootless && options.bus !== 'memory' ? ['containers=runc'] : []),
    ...(topology ? ['processes', 'storage-replicas'] : []),
    ...(hasFreePort ? ['controller-manager-port', 'scheduler-port', 'dashboard-port=0'] : []),
  ];
  const flags = Object.entries(flagsIn(argumentsOf({ ...options, ...(hasFreePort && { port: 0 }) })));
  return Object.fromEntries(
    flags.filter((flag) => flag[1] !== knownFlags[flag[0]]?.default && !isAmong(implied, flag)),
  );
}

export function flagsIn(args: readonly string[]): GivenFlags {
  return { ...skim(args, knownFlags).values };
}

/** As on a command line, one word each: `--nodes=3`. */
export function flagWords(flags: GivenFlags): string[] {
  return Object.entries(flags).flatMap(([name, value]) =>
    [value].flat().map((one) => (one === true ? `--${name}` : `--${name}=${one}`)),
  );
}

/** A pattern is `NAME` or `NAME=VALUE`. */
function isAmong(patterns: readonly string[], [name, value]: readonly [string, unknown]): boolean {
  return patterns.includes(name) || patterns.includes(`${name}=${value}`);
}

function withAbsoluteFiles(query: string, directory: string): string {
  const files = new URLSearchParams(query);
  for (const [name, file] of [...files]) if (file !== '') files.set(name, resolve(directory, file));
  return files.toString().replaceAll('%2F', '/');
}
