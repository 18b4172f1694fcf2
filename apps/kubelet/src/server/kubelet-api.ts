import type { ContainerStatus, Pod } from '@orrery/api/objects';
import { containerStates } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { formatTime } from '@orrery/runtime';
import { type LogOptions, type LogWatch, readLog } from '../logs/log-reader.ts';
import { allStatusesOf, findContainer } from '../pod-lifecycle/pod-shape.ts';
import { currentSandbox, type RuntimeContainer } from '../pod-lifecycle/runtime-pod.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { PodWorkers } from '../pod-workers/pod-workers.ts';
import type { NodeStats } from '../stats/node-stats.ts';
import { containerLogPath, podLogFolder } from '../volumes/pod-folders.ts';
import { KubeletApiError } from './kubelet-api-error.ts';
import { nodeSummary } from './node-summary.ts';
import type { ServicePodLogs } from './service-pod-logs.ts';

export interface ContainerPath {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
}

interface ContainerStreams {
  readonly path: ContainerPath;
  readonly tty: boolean;
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
}

export type StreamRequest =
  | (ContainerStreams & { readonly kind: 'exec'; readonly command: readonly string[] })
  | (ContainerStreams & { readonly kind: 'attach' })
  | {
      readonly kind: 'portForward';
      readonly namespace: string;
      readonly pod: string;
      readonly ports: readonly number[];
    };

const runSecondsMax = 120n;

/** What a kubelet tells of its pods, whatever the transport. */
export class KubeletApi {
  constructor(
    private readonly context: NodeContext,
    private readonly workers: PodWorkers,
    readonly stats: NodeStats,
    /** As `/configz` shows it. */
    readonly configuration: object,
    private readonly servicePods: ServicePodLogs,
    private readonly tunnelsToPods = false,
  ) {}

  /** Its items are without `kind` and `apiVersion`, as in every list. */
  pods(): { kind: 'PodList'; apiVersion: 'v1'; metadata: object; items: object[] } {
    const items = this.currentPods().map(({ kind: _kind, apiVersion: _apiVersion, ...pod }) => pod);
    return { kind: 'PodList', apiVersion: 'v1', metadata: {}, items };
  }

  /** With the status that the kubelet knows, which the API server may not have yet. */
  currentPods(): Pod[] {
    const { statuses } = this.context;
    return this.workers.list().map((pod) => ({ ...pod, status: statuses.current(pod.metadata.uid) ?? pod.status }));
  }

  /** Only to the node's pods, by the kubelet's own statuses, since anybody with the permission can write an IP into those of the API. */
  tunnelsTo(address: string): boolean {
    const { statuses } = this.context;
    if (!this.tunnelsToPods) return false;
    return this.workers
      .list()
      .some(({ metadata }) => statuses.current(metadata.uid)?.podIPs?.some(({ ip }) => ip === address));
  }

  /**
   * A container's log, relative to the node's log folder. Throws `KubeletApiError` before the first byte.
   * `previous`: of the run in `lastState`, which during a backoff is the newest one.
   */
  async logs(
    path: ContainerPath,
    options: LogOptions & { readonly previous: boolean },
    changed: LogWatch['changed'],
    signal: AbortSignal,
  ): Promise<AsyncIterable<Uint8Array>> {
    const servicePod = this.servicePods.find(path);
    if (servicePod) return this.servicePods.read(servicePod, options, changed, signal);
    const pod = this.podOf(path);
    const { uid } = pod.metadata;
    if (!findContainer(pod, path.container))
      throw new KubeletApiError(404, `container "${path.container}" not found in pod "${pod.metadata.name}"`);
    const runs = await this.runsOf(uid, path.container);
    const folder = podLogFolder(path.namespace, path.pod, uid);
    const status = this.statusOf(pod, path.container);
    const lastId = status?.lastState?.terminated?.containerID;
    const run = options.previous
      ? (runs.find(({ id }) => lastId?.endsWith(`//${id}`)) ?? runs[1])
      : (runs.find(({ state }) => state !== 'created') ?? runs[0]);
    if (!run && !options.previous && status?.state?.terminated?.containerID) {
      // The log outlasts the container, as after a restore.
      const log = containerLogPath(path.container, status.restartCount);
      const files = await this.context.podLogs.list(`${folder}/${path.container}`);
      if (!files.some((name) => `${path.container}/${name}` === log))
        throw new KubeletApiError(400, `container "${path.container}" in pod "${path.pod}" is terminated`);
      return readLog(this.context.podLogs, `${folder}/${log}`, options, { changed, isLive: async () => false }, signal);
    }
    if (!run) {
      const message = options.previous
        ? `previous terminated container "${path.container}" in pod "${path.pod}" not found`
        : `container "${path.container}" in pod "${path.pod}" is waiting to start: ${this.waitingReason(pod, path.container)}`;
      throw new KubeletApiError(400, message);
    }
    const file = `${folder}/${containerLogPath(path.container, run.restartCount)}`;
    const isLive = async () =>
      (await this.runsOf(uid, path.container)).some(({ id, state }) => id === run.id && state === 'running');
    return readLog(this.context.podLogs, file, options, { changed, isLive }, signal);
  }

  /** Where the runtime takes the upgraded connection of an exec, attach or port-forward. */
  async streamUrl(request: StreamRequest): Promise<string> {
    if (request.kind === 'portForward') {
      const pod = this.podOf(request);
      const runtime = await this.context.runtime.read(pod.metadata.uid);
      const sandbox = currentSandbox(runtime);
      if (!sandbox) throw new KubeletApiError(500, `sandbox for pod ${request.pod} not found`);
      const answer = await this.context.cri.portForward({ podSandboxId: sandbox.id, port: [...request.ports] });
      return answer.url;
    }
    const { tty, stdin, stdout, stderr } = request;
    if (!stdin && !stdout && !stderr) {
      throw new KubeletApiError(400, 'you must specify at least 1 of stdin, stdout, stderr');
    }
    const containerId = await this.runningContainer(request.path);
    const streams = { containerId, tty, stdin, stdout, stderr: stderr && !tty };
    const answer: cri.ExecResponse | cri.AttachResponse =
      request.kind === 'exec'
        ? await this.context.cri.exec({ ...streams, cmd: [...request.command] })
        : await this.context.cri.attach(streams);
    return answer.url;
  }

  /** What the command prints. */
  async run(path: ContainerPath, command: readonly string[]): Promise<string> {
    const containerId = await this.runningContainer(path);
    const { stdout, stderr, exitCode } = await this.context.cri.execSync({
      containerId,
      cmd: [...command],
      timeout: runSecondsMax,
    });
    const output = Buffer.concat([stdout, stderr]).toString();
    if (exitCode !== 0)
      throw new KubeletApiError(500, `command '${command.join(' ')}' exited with ${exitCode}: ${output}`);
    return output;
  }

  /** Resolves with the path of the archive. `timeout`: seconds, 0 for the runtime's own. */
  async checkpoint(path: ContainerPath, timeout: string): Promise<string> {
    if (!/^\d{1,6}$/.test(timeout)) throw new KubeletApiError(400, 'cannot parse value of timeout parameter');
    const { cri, folders, host } = this.context;
    const { namespace, pod, container } = path;
    const containerId = await this.runningContainer(path);
    const location = `${folders.root}/checkpoints/checkpoint-${pod}_${namespace}-${container}-${formatTime(host.clock.now())}.tar`;
    if (!cri.checkpointContainer) throw new KubeletApiError(500, 'the runtime makes no checkpoints');
    await cri.checkpointContainer({ containerId, location, timeout: BigInt(timeout) }).catch(({ message }: Error) => {
      throw new KubeletApiError(500, `checkpointing of ${namespace}/${pod}/${container} failed (${message})`);
    });
    return location;
  }

  /** The pods that have running containers, as far as the runtime knows them. */
  async runningPods(): Promise<object> {
    const [{ items: sandboxes }, { containers }] = await Promise.all([
      this.context.cri.listPodSandbox({ filter: undefined }),
      this.context.cri.listContainers({ filter: undefined }),
    ]);
    const running = Map.groupBy(
      containers.filter(({ state }) => state === containerStates.running),
      ({ podSandboxId }) => podSandboxId,
    );
    const items = sandboxes
      .filter(({ id }) => running.has(id))
      .map(({ id, metadata }) => ({
        metadata: { name: metadata?.name, namespace: metadata?.namespace, uid: metadata?.uid },
        spec: { containers: running.get(id)?.map((one) => ({ name: one.metadata?.name, image: one.image?.image })) },
      }));
    return { kind: 'PodList', apiVersion: 'v1', metadata: {}, items };
  }

  summary(): Promise<object> {
    return nodeSummary(this.context, this.stats);
  }

  /** The node's metrics in the Prometheus text format. */
  metrics(): string {
    return this.context.counters.text();
  }

  private podOf({ namespace, pod }: { namespace: string; pod: string }): Pod {
    this.servicePods.refuseContainerAccess({ namespace, pod });
    const found = this.workers.find(namespace, pod);
    if (!found) throw new KubeletApiError(404, `pod "${pod}" does not exist`);
    return found;
  }

  private async runsOf(uid: string, name: string): Promise<RuntimeContainer[]> {
    const { containers } = await this.context.runtime.read(uid);
    return containers.filter((container) => container.name === name);
  }

  private async runningContainer(path: ContainerPath): Promise<string> {
    // A new process could write to volumes that are being saved.
    await this.context.savePause.end;
    const pod = this.podOf(path);
    const runs = await this.runsOf(pod.metadata.uid, path.container);
    const running = runs.find(({ state }) => state === 'running');
    if (!running) throw new KubeletApiError(404, `container not found ("${path.container}")`);
    return running.id;
  }

  private statusOf(pod: Pod, name: string): ContainerStatus | undefined {
    const known = this.context.statuses.current(pod.metadata.uid) ?? pod.status;
    return allStatusesOf(known).find((status) => status.name === name);
  }

  private waitingReason(pod: Pod, name: string): string {
    const reason = this.statusOf(pod, name)?.state?.waiting?.reason ?? 'ContainerCreating';
    return reason === 'ErrImagePull' || reason === 'ImagePullBackOff' ? 'trying and failing to pull image' : reason;
  }
}
