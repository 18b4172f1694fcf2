import type { ReleaseChoice } from '@orrery/api/basics';
import {
  type ClusterSpec,
  checkModes,
  checkReferences,
  type FlagValues,
  nodesMax,
  specOfFlags,
  withAbsolutePaths,
  withoutFields,
  withoutRedundant,
} from '@orrery/cluster/basics';
import type { Values } from '../command-line/command.ts';
import type { releaseFlags } from './up-flags.ts';

/** A specification that is checked, and has the defaults that the command line needs. The launcher adds those of `withDefaults`. */
export interface UpOptions extends ClusterSpec {
  readonly bus: 'auto' | 'nats' | 'memory';
  readonly processes: boolean;
  readonly topology?: 'ha';
  readonly containers: 'auto' | 'runc' | 'simulated';
  readonly nodes: number;
  readonly storageReplicas: number;
  readonly port: number;
  readonly cni?: 'none';
  /** See `PlannedCluster`. */
  readonly addOns?: boolean;
  readonly volumeProvisioner?: boolean;
  /** Set by the launcher, for a cluster from `orrery import`. */
  readonly imported?: boolean;
  /** Set by the launcher, for real containers in a user namespace. */
  readonly rootless?: boolean;
}

/** Throws `UsageError`. */
export function upOptions(values: FlagValues): UpOptions {
  return optionsOfSpec(specOfFlags(values));
}

/** Throws `UsageError`. */
export function optionsOfSpec(spec: ClusterSpec): UpOptions {
  const { bus = 'auto', containers = 'auto', topology, natsUrl, userServices } = spec;
  checkModes(spec);
  const isHa = topology === 'ha';
  const options = {
    bus,
    containers,
    processes: isHa,
    nodes: 1,
    storageReplicas: isHa && spec.storage === undefined ? 3 : 1,
    port: 6443,
    addOns: true,
    ...withoutRedundant({ ...spec, ...withAbsolutePaths({ natsUrl, userServices }, '.') }),
  } as UpOptions;
  checkReferences(options);
  return options;
}

/** The reverse, without what other fields imply. */
export function specOf(options: ClusterSpec & Pick<UpOptions, 'imported'>): ClusterSpec {
  const spec = withoutRedundant({ ...options, nodes: nodesFlagOf(options) });
  return options.topology === 'ha' ? withoutFields(spec, ['processes', 'storageReplicas']) : spec;
}

/** An imported cluster has its own list of nodes, which may be empty or longer than `--nodes` allows. */
export function nodesFlagOf({ nodes = 1, imported }: Partial<Pick<UpOptions, 'nodes' | 'imported'>>): number {
  return imported ? Math.min(Math.max(nodes, 1), nodesMax) : nodes;
}

/** Only what was asked for, with the version as `1.35`. Throws `UsageError`. */
export function releaseOptions(values: Partial<Values<typeof releaseFlags>>): ReleaseChoice {
  const { 'kubernetes-version': version, 'feature-gates': gates = [] } = values;
  return specOfFlags({ 'kubernetes-version': version, 'feature-gates': gates.length > 0 ? gates : undefined });
}
