import type { ReleaseChoice } from '@orrery/api/basics';
import {
  type ClusterSpec,
  checkModes,
  checkReferences,
  nodesMax,
  specOfFlags,
  withAbsolutePaths,
  withoutFields,
  withoutRedundant,
} from '@orrery/cluster/basics';
import type { Values } from '../command-line/command.ts';
import type { PodApi } from './pod-api.ts';
import type { releaseFlags } from './up-flags.ts';

/** A specification that is checked, and has the defaults that the command line needs. */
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
}

/**
 * What a launcher runs, without `auto`. It adds the defaults of `withDefaults`, and stores the result in the record, from which a backup copies it. A
 * worker stores only the fields that it chooses for itself.
 */
export interface ResolvedOptions extends UpOptions {
  readonly bus: 'nats' | 'memory';
  readonly containers: 'runc' | 'simulated';
  readonly volumeProvisioner?: boolean;
  /** The cluster is from `orrery import`. */
  readonly imported?: boolean;
  /** Its real containers run in a user namespace. */
  readonly rootless?: boolean;
  readonly podApi?: PodApi;
  /** Default true. */
  readonly hasRecorder?: boolean;
  /** Without defaults, and with the contents that its files had at the start, apart from secret and reloaded ones. Earlier releases stored none. */
  readonly spec?: ClusterSpec;
  /** Where the directory holds only a node of a cluster on another host. */
  readonly joined?: { readonly server: string; readonly node: string };
  /** The process with which the cluster stops. */
  readonly owner?: number | undefined;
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

/** Without a look at the host, so `auto` means NATS and simulated pods. Throws `UsageError`. */
export function resolvedOptions(spec: ClusterSpec): ResolvedOptions {
  const bus = spec.bus === 'memory' ? 'memory' : 'nats';
  return { ...optionsOfSpec(spec), bus, containers: spec.containers === 'runc' ? 'runc' : 'simulated' };
}

/** The reverse of both, without what other fields imply. */
export function specOf(options: ClusterSpec & Pick<ResolvedOptions, 'imported'>): ClusterSpec {
  const spec = withoutRedundant({ ...options, nodes: nodesFlagOf(options) });
  return options.topology === 'ha' ? withoutFields(spec, ['processes', 'storageReplicas']) : spec;
}

/** An imported cluster has its own list of nodes, which may be empty or longer than `--nodes` allows. */
export function nodesFlagOf({ nodes = 1, imported }: Partial<Pick<ResolvedOptions, 'nodes' | 'imported'>>): number {
  return imported ? Math.min(Math.max(nodes, 1), nodesMax) : nodes;
}

/** Only what was asked for, with the version as `1.35`. Throws `UsageError`. */
export function releaseOptions(values: Partial<Values<typeof releaseFlags>>): ReleaseChoice {
  const { 'kubernetes-version': version, 'feature-gates': gates = [] } = values;
  return specOfFlags({ 'kubernetes-version': version, 'feature-gates': gates.length > 0 ? gates : undefined });
}
