import type { Container, Pod } from '@orrery/api/objects';
import type * as cri from '@orrery/proto/cri';
import { awaited, errorMessage, type Milliseconds, type RecordedSpan, runTask, type Task } from '@orrery/runtime';
import { ContainerConfigError } from '../environment/container-config-error.ts';
import { containerEnvironment } from '../environment/container-environment.ts';
import type { PodExecution } from '../execution/pod-execution.ts';
import type { ImageState } from '../images/image-puller.ts';
import type { WaitingReason } from '../pod-lifecycle/container-statuses.ts';
import { podAddresses } from '../pod-lifecycle/pod-addresses.ts';
import { ephemeralContainersOf, gracePeriodSeconds } from '../pod-lifecycle/pod-shape.ts';
import type { ReportedRun } from '../pod-lifecycle/reported-runs.ts';
import { currentRound } from '../pod-lifecycle/restart-rounds.ts';
import { newestContainer, type RuntimePod, type RuntimeSandbox } from '../pod-lifecycle/runtime-pod.ts';
import { nonRootProblem } from '../resources/security-context.ts';
import { containerDevices, containerMounts } from '../volumes/container-mounts.ts';
import { hostNetworkHostsFile, hostsFile } from '../volumes/hosts-file.ts';
import { prepareImages } from '../volumes/sources/image.ts';
import type { ReadyVolume, ReadyVolumes } from '../volumes/volume-plugin.ts';
import { containerConfig } from './container-config.ts';
import type { ContainerKiller } from './container-killer.ts';
import { runHook } from './lifecycle-hook.ts';
import type { NodeContext } from './node-context.ts';
import type { RunMarks } from './run-marks.ts';
import { podDomain, podHostname, sandboxConfig } from './sandbox-config.ts';
import { startProblem } from './start-problem.ts';

export interface StartOrder {
  readonly pod: Pod;
  readonly container: Container;
  readonly restartCount: number;
  readonly sandbox: RuntimeSandbox;
  /** Other containers of the pod may still have an older size. */
  readonly isResizing: boolean;
  /** Where the target of an ephemeral container is looked up. */
  readonly runtime: RuntimePod;
  readonly volumes: ReadyVolumes;
  /** Of a sync that is traced. */
  readonly syncSpan: RecordedSpan | undefined;
}

export type StartOutcome =
  | { readonly kind: 'started'; readonly containerId: string }
  /** The image is on its way; the worker is woken when it is there. */
  | { readonly kind: 'pulling' }
  /** Not started; `retryAt`: when to try again, undefined: after a short while. */
  | { readonly kind: 'failed'; readonly waiting: WaitingReason; readonly retryAt: Milliseconds | undefined };

const envFileBytesMax = 1024 * 1024;

/** Image, configuration, create, start: the steps of one container, with upstream's events and reasons where one fails. */
export class ContainerStarter {
  /** The runtime has been asked to create a container, with whatever outcome. */
  hasCreated = false;
  /** Made for the first hook. */
  private endOfHooks: AbortController | undefined;

  constructor(
    private readonly context: NodeContext,
    private readonly execution: PodExecution,
    private readonly killer: ContainerKiller,
    private readonly marks: RunMarks,
    private readonly wake: () => void,
  ) {}

  *start(order: StartOrder): Task<StartOutcome> {
    const { pod, container, sandbox } = order;
    const { events, cri } = this.context;
    const waiting = this.execution.waiting(pod, container);
    if (waiting) return { kind: 'failed', waiting, retryAt: undefined };
    const config = sandboxConfig(pod, sandbox.attempt, this.context.sandbox);
    const image = yield* this.prepareImages(order, config);
    if (image.kind === 'pulling') return { kind: 'pulling' };
    if (image.kind === 'failed') {
      return { kind: 'failed', waiting: { reason: image.reason, message: image.message }, retryAt: image.retryAt };
    }
    const problem = nonRootProblem(pod, container, image.uid, image.username);
    if (problem) return this.failed(order, 'CreateContainerConfigError', problem);
    let step: string | undefined = 'CreateContainerConfigError';
    try {
      const [containerConfiguration] = yield* awaited(
        Promise.all([runTask(this.configure(order, image.imageRef)), runTask(this.prepareCgroup(order))]),
      );
      yield* awaited(this.context.volumeDriver.makeFolder(`${config.logDirectory}/${container.name}`));
      step = 'CreateContainerError';
      this.hasCreated = true;
      const { containerId } = yield* awaited(
        cri.createContainer({
          podSandboxId: sandbox.id,
          config: containerConfiguration,
          sandboxConfig: config,
        }),
      );
      events.containerEvent(pod, container.name, 'Normal', 'Created', 'Container created');
      step = 'RunContainerError';
      yield* awaited(cri.startContainer({ containerId }));
      step = undefined;
      events.containerEvent(pod, container.name, 'Normal', 'Started', 'Container started');
      this.execution.started(pod, container, containerConfiguration.annotations);
      yield* awaited(this.context.logLinks.add({ ...containerConfiguration, id: containerId }));
      this.runPostStart(order, containerId);
      return { kind: 'started', containerId };
    } catch (error) {
      if (step === undefined) throw error;
      return this.failed(order, step, startProblem(error));
    }
  }

  /** Has the runtime recreate a run that a restored pod's status reports. No image is pulled, no hook runs and no event is recorded. */
  *resume(order: Omit<StartOrder, 'container' | 'restartCount'>, run: ReportedRun): Task<void> {
    const { cri, memoryCapacity } = this.context;
    const { pod, sandbox } = order;
    const { container, restartCount } = run;
    const imageRef = container.image ?? '';
    const startsAnew = !run.exit && this.execution.startsAnew(container);
    let config: ReturnType<typeof containerConfig>;
    try {
      config = yield* this.configure({ ...order, container, restartCount }, imageRef);
    } catch (error) {
      if (!(error instanceof ContainerConfigError)) throw error;
      if (startsAnew) return;
      // A running container does not notice that a ConfigMap of its environment has been deleted.
      const nothing = { environment: new Map(), mounts: [], devices: [] };
      config = containerConfig({ pod, container, restartCount, imageRef, memoryCapacity, ...nothing });
    }
    config = this.execution.resumed(config, run);
    const request = { podSandboxId: sandbox.id, config, sandboxConfig: sandboxConfig(pod, 0, this.context.sandbox) };
    this.hasCreated = true;
    const { containerId } = yield* awaited(cri.createContainer(request));
    yield* awaited(cri.startContainer({ containerId }));
    yield* awaited(this.context.logLinks.add({ ...config, id: containerId }));
  }

  /** Gives up the postStart hooks that still run. */
  stop(): void {
    this.endOfHooks?.abort();
  }

  private *prepareImages(
    { pod, container, volumes, syncSpan }: StartOrder,
    sandbox: cri.PodSandboxConfig,
  ): Task<ImageState> {
    const { images, events } = this.context;
    try {
      return yield* awaited(
        prepareImages(container, volumes, (one) =>
          images.prepare(pod, this.execution.forPull(one), sandbox, this.wake, syncSpan),
        ),
      );
    } catch (error) {
      const message = `Failed to inspect image "${container.image}": ${startProblem(error)}`;
      events.containerEvent(pod, container.name, 'Warning', 'InspectFailed', message);
      events.containerEvent(pod, container.name, 'Warning', 'Failed', 'Error: ImageInspectError');
      return { kind: 'failed', reason: 'ImageInspectError', message, retryAt: undefined };
    }
  }

  private *prepareCgroup({ pod, isResizing }: StartOrder): Task<void> {
    const { cgroups } = this.context;
    yield* awaited(
      (isResizing ? cgroups.widen(pod) : cgroups.fit(pod)).catch((cause: Error) => {
        throw new ContainerConfigError(`unable to ensure pod container exists: ${cause.message}`, { cause });
      }),
    );
  }

  private *configure(order: StartOrder, imageRef: string) {
    const { pod, container, restartCount, sandbox, volumes } = order;
    const { folders, volumeDriver, cgroups, memoryCapacity, nodeIp, nodeIpv6, allocatable, objects } = this.context;
    const { uid } = pod.metadata;
    const targetId = targetContainerId(order);
    const podIps = podAddresses(pod, sandbox, nodeIp, nodeIpv6);
    const services = this.context.services();
    const volumeFile = (volume: string, path: string) => this.readInside(volumes.get(volume), path);
    const environment = yield* awaited(
      containerEnvironment({
        pod,
        container,
        podIps,
        nodeIp,
        nodeIpv6,
        volumeFile,
        hasStrictEnvFiles: this.context.release.has('envFilesAreStrict'),
        allocatable,
        services,
        objects,
      }),
    );
    const terminationMessageFile = folders.terminationMessage(uid, container.name, restartCount);
    yield* awaited(volumeDriver.writeFile(terminationMessageFile, new Uint8Array(0), 0o666));
    const hosts = folders.hostsFile(uid);
    yield* awaited(volumeDriver.writeFile(hosts, Buffer.from(this.hostsText(pod, podIps), 'utf8'), 0o644));
    const mounts = yield* awaited(
      containerMounts({
        pod,
        container,
        volumes,
        environment,
        hostsFile: hosts,
        terminationMessageFile,
        driver: volumeDriver,
        folders,
        hasRecursiveReadOnly: this.context.state.hasRecursiveReadOnly,
      }),
    );
    const config = containerConfig({
      pod,
      container,
      restartCount,
      imageRef,
      environment,
      mounts,
      devices: containerDevices(container, volumes),
      memoryCapacity,
      targetId,
      round: currentRound(pod, order.runtime),
      unified: cgroups.containerFiles,
    });
    this.execution.annotate(pod, container, config.annotations);
    config.CDIDevices = this.context.claimedDevices.cdiDevices(pod, container).map((name) => ({ name }));
    return yield* awaited(this.context.hardware.equip(uid, container.name, config));
  }

  private async readInside(volume: ReadyVolume | undefined, path: string): Promise<string | undefined> {
    if (volume?.kind !== 'folder') return undefined;
    const bytes = await this.context.volumeDriver.readInside?.(volume.path, path, envFileBytesMax);
    return bytes && Buffer.from(bytes).toString('utf8');
  }

  /** Beside the worker: a hook that fails ends the container. */
  private runPostStart({ pod, container, sandbox }: StartOrder, containerId: string): void {
    const handler = container.lifecycle?.postStart;
    if (!handler) return;
    const { nodeIp, events } = this.context;
    const [podIp = ''] = podAddresses(pod, sandbox, nodeIp);
    this.endOfHooks ??= new AbortController();
    const { signal } = this.endOfHooks;
    this.marks.set(containerId, 'inPostStart');
    const failed = (error: unknown) => {
      if (signal.aborted) return;
      const [message, cause] = ['FailedPostStartHook', errorMessage(error)];
      events.containerEvent(pod, container.name, 'Warning', message, `PostStartHook failed: ${cause}`);
      const run = { id: containerId, name: container.name };
      this.killer.kill({
        pod,
        spec: container,
        container: run,
        podIp,
        gracePeriodSeconds: gracePeriodSeconds(pod),
        message,
      });
    };
    void runHook(this.context, handler, { pod, container, containerId, podIp }, undefined, signal)
      .then(() => this.marks.delete(containerId), failed)
      .finally(this.wake);
  }

  private hostsText(pod: Pod, podIps: readonly string[]): string {
    const aliases = pod.spec.hostAliases ?? [];
    if (pod.spec.hostNetwork) return hostNetworkHostsFile(this.context.machineHosts, aliases);
    const domain = podDomain(pod, this.context.sandbox.clusterDomain);
    return hostsFile({ podIps, hostname: podHostname(pod), domain, aliases });
  }

  private failed({ pod, container }: StartOrder, reason: string, message: string): StartOutcome {
    this.context.events.containerEvent(pod, container.name, 'Warning', 'Failed', `Error: ${message}`);
    return { kind: 'failed', waiting: { reason, message }, retryAt: undefined };
  }
}

/** Undefined for a container without a target. Throws `ContainerConfigError` when the target has not been started yet. */
function targetContainerId({ pod, container, runtime }: StartOrder): string | undefined {
  const target = ephemeralContainersOf(pod).find(({ name }) => name === container.name)?.targetContainerName;
  if (!target) return undefined;
  const found = newestContainer(runtime, target);
  if (!found) throw new ContainerConfigError(`unable to find target container ${target}`);
  return found.id;
}
