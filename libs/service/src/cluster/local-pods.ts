import type { Duplex } from 'node:stream';

/** Containers of `image` run `command` on the host. Only the cluster's owner makes one, never an API request. */
export interface ImageMapping {
  /** Without a tag or digest it matches every tag. */
  readonly image: string;
  /** The binary's absolute path, then the arguments that precede the pod's. */
  readonly command: readonly string[];
  /** Absolute: where the owner made the mapping. */
  readonly directory: string;
  /** What the process gets beside the pod's environment. */
  readonly env: Readonly<Record<string, string>>;
  /** Starts the binary in place of the container, as often as it likes. The kubelet sees a container that keeps running. */
  readonly supervise?: (container: SupervisedContainer) => void;
  /** The host's variables that `supervise` passes on. The files and directories that they name are visible, except at the pod's volumes. */
  readonly inheritedEnv?: Readonly<Record<string, string>>;
}

/** A running container whose process its mapping's owner starts and kills. */
export interface SupervisedContainer {
  readonly pod: string;
  /** The pod's variables. */
  readonly env: Readonly<Record<string, string>>;
  /** Aborts when the container terminates, which kills its processes. */
  readonly stopped: AbortSignal;
  /** With the pod's arguments. The mapping's variables override `env`, and the output goes only to `print`. */
  spawn(env: Readonly<Record<string, string>>, print: (text: string) => void): Promise<SupervisedProcess>;
  /** As `LocalPodAccess.connect`, to its own pod. */
  connect(port: number, signal?: AbortSignal): Promise<Duplex>;
}

export interface SupervisedProcess {
  /** After its last output: the exit code, or 128 and the number of the signal. */
  readonly exited: Promise<number>;
  /** Sends SIGKILL. */
  kill(): void;
}

/** `namespaces`: each pod has its own mounts and network. `plain`: a process with a kubeconfig and rewritten paths. */
export type RunMode = 'namespaces' | 'plain';

/** How the API server and the kubelets reach the pods that run a local binary. */
export interface LocalPodAccess {
  readonly hasMappings: boolean;
  /** The other containers are real. */
  readonly hasImages?: boolean;
  /** Whether a container of this image runs a local binary. */
  isMapped(image: string): boolean;
  /** Whether the pod with this IP has a container that runs, or last ran, a local binary. */
  isLocal(ip: string): boolean;
  /** A TCP connection to such a pod. Rejects as `net.connect` fails, with `code`, `address` and `port`. */
  connect(ip: string, port: number, signal?: AbortSignal): Promise<Duplex>;
  /** `undefined` for a simulated container. */
  processOf(containerId: string): LocalProcess | undefined;
  /** Whether a new container of `image` would run something else than this one, after a rebuild or a change of the mappings. */
  isOutdated(containerId: string, image: string): boolean;
  /** Calls `listener` whenever containers may have become outdated, until the result is called. */
  onChange(listener: () => void): () => void;
}

/** A container that runs, or ran, a local binary. */
export interface LocalProcess {
  /** It replaces a container that was outdated, restored, or stopped with the cluster. */
  readonly isRebuilt: boolean;
  /** Whether a debugger is attached, so that it may be at a breakpoint. */
  isSuspended(): Promise<boolean>;
  /** As `LocalPodAccess.connect`, to its own pod. */
  connect(port: number, signal?: AbortSignal): Promise<Duplex>;
}
