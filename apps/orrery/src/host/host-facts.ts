import type { Capability } from '@orrery/runtime';
import type { KernelModules } from './kernel-modules.driver.ts';
import type { PackageManager, Program } from './packages.ts';
import type { IdRange } from './subordinate-ids.ts';

/** What decides which clusters this process can run on this machine. */
export interface HostFacts {
  readonly platform: NodeJS.Platform;
  readonly isRoot: boolean;
  /** Of those that real containers need. */
  readonly missingCapabilities: readonly Capability[];
  /** Absent where no cgroup file system with the memory controller is mounted. */
  readonly cgroups?: {
    readonly version: 1 | 2;
    readonly isWritable: boolean;
    /** With cgroup v2, those of `cpu`, `memory` and `pids` that the root of the tree lacks. */
    readonly missingControllers?: readonly string[];
  };
  /** overlayfs cannot keep a container's upper layer on another overlayfs. */
  readonly isDataOnOverlay: boolean;
  /** The name of the data directory's file system, if that is another one that usually cannot either. */
  readonly unfitDataFileSystem?: string | undefined;
  /** The paths of those that are installed. */
  readonly programs: Readonly<Partial<Record<Program, string>>>;
  readonly isBusyboxDynamic: boolean;
  /** A `docker` command is on `PATH`. */
  readonly hasDocker?: boolean;
  /** Where firewalld runs and does not trust the pods' bridge: the command that changes that. */
  readonly firewalldFix?: string;
  readonly iptablesModules?: KernelModules | undefined;
  readonly packageManager?: PackageManager;
  /** For other users than root, on Linux. */
  readonly rootless?: RootlessFacts | undefined;
}

/** What decides whether this user can run real containers in a user namespace. */
export interface RootlessFacts {
  readonly user: string;
  /** The user's subordinate IDs. */
  readonly uids: readonly IdRange[];
  readonly gids: readonly IdRange[];
  /** Above everybody's subordinate IDs. */
  readonly firstFreeId: number;
  /** The sysctl that turns user namespaces off. */
  readonly disablingSysctl: string | undefined;
  /** The path of this Node, where AppArmor denies it the capabilities of a user namespace. */
  readonly restrictedBinary: string | undefined;
  readonly hasTun: boolean;
  readonly hasBridgeFilter: boolean;
  /** Those of the user's systemd; `undefined` where that is not reachable. */
  readonly delegatedControllers: readonly string[] | undefined;
}
