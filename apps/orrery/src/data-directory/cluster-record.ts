import { type ClusterSpec, nodeNames } from '@orrery/cluster/basics';
import type { MergedContext } from '../host/kubeconfig/user-kubeconfig.driver.ts';
import type { GivenFlags } from '../options/remembered-flags.ts';
import type { ResolvedOptions } from '../options/up-options.ts';
import type { ServerNote } from './server-list.ts';

/** What a data directory is. An empty one has no section. */
export interface ClusterRecord {
  readonly directory?: {
    /** Of the directory's layout. */
    readonly format: unknown;
    readonly kubernetesVersion?: string | undefined;
    /** See `keptSpec`. Releases before 0.6.0 stored none. */
    readonly kept?: ClusterSpec;
  };
  /** The specification as asked: the flags from which the next `orrery up` starts. See `rememberedFlags`. */
  readonly asked?: GivenFlags;
  /** The specification as resolved, by the last start that got as far as changing the host. */
  readonly resolved?: ResolvedOptions;
  /** What the launcher that is being started is to run. */
  readonly next?: NextStart;
  /** The role of a server in a cluster that has had several. A worker's is `resolved.joined`. */
  readonly server?: ServerNote;
  /** Absent with the native driver. */
  readonly docker?: DockerNote;
  readonly kind?: KindNote;
  readonly lifetime?: Lifetime;
  /** The command that creates the cluster, until it has reported its result. `digest` is that of its command line. */
  readonly creation?: { readonly way: Way; readonly digest: string };
  /** While that command fills the directory: the entries that were there before. All others of Orrery's may be deleted. */
  readonly unfilled?: readonly string[];
}

/** A command that creates a cluster, as users repeat it. */
export type Way = 'up' | 'up --from FILE' | 'fork' | 'import' | 'restore' | 'join';

/** How far the creation of a directory's cluster has come. */
export type CreationState =
  /** No command is creating a cluster, and none has started. The directory may have loaded images or a restored backup. */
  | 'empty'
  /** A command writes what the first start needs, or was killed while it did. What it has written may be deleted. */
  | 'filling'
  /** The command has written everything, but has not reported its result. */
  | 'filled'
  | 'launched';

export function creationStateOf({ unfilled, creation, resolved }: ClusterRecord): CreationState {
  if (unfilled) return 'filling';
  if (creation) return 'filled';
  return resolved ? 'launched' : 'empty';
}

/** What a command asks of the launcher that it starts. */
export interface NextStart {
  /** With absolute paths, and without `auto`. */
  readonly spec: ClusterSpec;
  readonly isWorker?: boolean;
  readonly owner?: number | undefined;
  /** They become `asked` once the services have started. Default: unchanged. */
  readonly flags?: GivenFlags | undefined;
  /** Another launcher runs the cluster, and is replaced once the options have proved good. */
  readonly takesOver?: boolean;
}

/** What `up` has done that `down` must undo. */
export interface Lifetime {
  /** The data directory goes with the cluster. */
  readonly ephemeral?: boolean;
  readonly merged?: MergedContext | undefined;
  /** The directory for which this holds: a copy has neither the context nor the lifetime of its original. */
  readonly origin?: { readonly root: string; readonly inode: number };
}

/** A cluster of `--driver docker`, whose data is in a volume of the engine. */
export interface DockerNote {
  readonly format: 1;
  readonly container: string;
  /** The ID and root directory of the engine that has it. Release 0.4.0 recorded none. */
  readonly engine?: string;
  /** Absent for an ephemeral cluster in Docker without forks: its volume is anonymous, and goes with its container. */
  readonly volume?: string | undefined;
  /** Forks have their directories in the volume of their original. */
  readonly isShared?: boolean;
  /** The cluster's name in the container. Absent: it is in the default directory there. */
  readonly name?: string | undefined;
  /** As `--driver-image` gave it. */
  readonly image?: string | undefined;
  /** Those of the specification's `driverCapabilities`. */
  readonly capabilities?: readonly string[] | undefined;
  /** The API's port on this host. */
  readonly port: number;
  /** As `--port` gave it. */
  readonly givenPort?: number | undefined;
  /** The files of this host that each start sends, by the flag that names them. */
  readonly files?: Readonly<Record<string, string>>;
  /** The process with which the cluster stops. */
  readonly owner?: number | undefined;
}

/** A cluster that `kind create cluster` has made. */
export interface KindNote {
  /** kind's name for the cluster. */
  readonly name: string;
  readonly nodes: readonly string[];
  /** False until the nodes have their labels and taints. */
  readonly isCreated: boolean;
}

export function nodesOf({
  joined,
  nodes,
  nodeNames: chosen,
}: Pick<ResolvedOptions, 'joined' | 'nodes' | 'nodeNames'>): string[] {
  return joined ? [joined.node] : nodeNames(nodes, chosen);
}
