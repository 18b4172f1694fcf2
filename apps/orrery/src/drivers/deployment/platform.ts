import type { UnitStatus } from '@orrery/cluster/basics';
import type { LiveFiles } from '@orrery/deploy';
import type { Following } from '../../command-line/follow-flags.ts';

/** One program of one replica, as Kubernetes or Docker sees it. */
export interface DeployedContainer extends Pick<UnitStatus, 'state' | 'message' | 'lastExitCode'> {
  /** What kubectl or docker calls it: the pod, or the container. */
  readonly id: string;
  /** Its host name: `storage-1`, `node-2`, or the generated name of a pod. */
  readonly replica: string;
  readonly component: string;
  readonly program: string;
  readonly tag: string;
  /** It runs, and passes its readiness probe if it has one. */
  readonly isReady: boolean;
  /** When it last crashed, in milliseconds since 1970. */
  readonly crashedAt?: number | undefined;
}

/** Where a deployment runs. */
export interface Platform {
  readonly name: 'Kubernetes' | 'Compose';
  /** Without those that are being deleted. */
  containers(): Promise<DeployedContainer[]>;
  /** `127.0.0.1:PORT`, which leads to the port of a running container until the command ends. */
  reach(container: DeployedContainer, port: number): Promise<string>;
  /** The command that prints a container's log. */
  logCommand(container: DeployedContainer, following: Following): readonly [string, ...string[]];
  restart(containers: readonly DeployedContainer[]): Promise<void>;
  /** By component, the replicas that its workload should have. Left out: those of the directory. */
  wantedReplicas?(): Promise<Map<string, number>>;
  /** Left out where the containers read the directory itself. */
  readonly live?: {
    /** Throws `UsageError` unless each of these components takes live files. */
    mustBeTakenBy(components: readonly string[]): Promise<void>;
    deliver(files: LiveFiles): Promise<void>;
    /** Resolves when the container sees its share of these files. */
    untilDelivered(container: DeployedContainer, files: LiveFiles): Promise<void>;
  };
  /** Ends what `reach` has started. */
  close?(): void;
}
