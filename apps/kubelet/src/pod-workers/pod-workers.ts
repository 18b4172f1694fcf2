import type { Node, Pod } from '@orrery/api/objects';
import type { Informer, Lister } from '@orrery/client';
import type { controlv1 } from '@orrery/proto';
import type { Milliseconds, Timer } from '@orrery/runtime';
import { whenRestored } from '@orrery/service';
import { NodeAdmission } from '../admission/node-admission.ts';
import { podGracePeriodAnnotation, podNameLabel, podNamespaceLabel } from '../cri/pod-labels.ts';
import type { PodFailure } from '../pod-lifecycle/pod-failure.ts';
import { isTerminalPhase } from '../pod-lifecycle/pod-shape.ts';
import { asGranted } from '../pod-lifecycle/pod-size.ts';
import type { RuntimePod } from '../pod-lifecycle/runtime-pod.ts';
import { PodAllocations } from '../resize/pod-allocations.ts';
import { mirroredUid } from '../static-pods/mirror-pod.ts';
import type { NodeContext } from './node-context.ts';
import { PodSources } from './pod-sources.ts';
import { PodWorker } from './pod-worker.ts';
import { RuntimeEvents } from './runtime-events.ts';

const volumeRefreshInterval: Milliseconds = 60_000;

/** A worker for each pod of the node, woken by whatever concerns it: its object, its containers, its probes. */
export class PodWorkers {
  /** Called when a runtime that was away answers again: it may have forgotten what it was told. */
  onRuntimeBack: (() => void) | undefined;
  /** By uid. */
  private readonly workers = new Map<string, PodWorker>();
  private readonly allocations: PodAllocations;
  private readonly admission: NodeAdmission;
  private readonly runtimeEvents: RuntimeEvents;
  private sources: PodSources | undefined;
  private unwatchBinaries: (() => void) | undefined;
  private refreshTimer: Timer | undefined;
  /** The uids of restored pods that have no worker yet. */
  private restored: Set<string> | undefined;
  /** Those of them that have only their sandbox. */
  private resuming: Set<string> | undefined;
  private isPaused = false;

  constructor(
    private readonly context: NodeContext,
    private readonly pods: Informer<Pod>,
    private readonly nodes: Lister<Node>,
  ) {
    this.allocations = new PodAllocations(context, (uid) => this.wake(uid));
    this.admission = new NodeAdmission(context, nodes, this.allocations, (pod, failure) => this.fail(pod, failure));
    this.runtimeEvents = new RuntimeEvents(context, (uid) => this.runtimeChanged(uid), {
      seesStart: (uid, id) => this.workers.get(uid)?.seesStart(id) === true,
      podOf: (id) => this.podOf(id),
    });
  }

  /** Resolves when all pods that the API and the runtime know have a worker. The informer must have been started. */
  async start(): Promise<void> {
    await this.pods.synced();
    const present = await this.adoptRuntime();
    this.sources = new PodSources(this.context, this.pods, () => this.nodes.list()[0], {
      changed: (previous, current) => this.podChanged(previous, current, present),
      has: (namespace, name) => this.find(namespace, name) !== undefined,
    });
    await this.sources.start();
    // Devices may have been given to a pod that never came to have a sandbox.
    for (const uid of [...this.context.hardware.holders(), ...this.context.claimedDevices.holders()]) {
      if (!present.has(uid)) present.set(uid, { labels: {}, containerNames: [] });
    }
    this.runtimeEvents.start();
    this.watchBinaries();
    await this.removeOrphans(present);
    this.refreshTimer = this.context.host.timers.every(volumeRefreshInterval, () => this.refreshVolumes(), {
      period: volumeRefreshInterval,
    });
  }

  async stop(): Promise<void> {
    this.unwatchBinaries?.();
    await this.sources?.stop();
    this.refreshTimer?.cancel();
    await this.runtimeEvents.stop();
    await Promise.all([...this.workers.values()].map((worker) => worker.stop()));
    this.workers.clear();
    this.context.savePause.stop();
  }

  get areIdle(): boolean {
    return [...this.workers.values()].every((worker) => worker.isIdle);
  }

  /** Resolves when the API has the statuses of the pods as the pause finds them. Throws `OrderRefusedError`. */
  async pauseForSave(order: controlv1.PauseForSave): Promise<void> {
    await this.context.savePause.carryOut(order);
    if (!order.continues) await Promise.all([...this.workers.values()].map((worker) => worker.synced()));
  }

  /** For a restore: discards the workers of these pods with all that they remember, and ignores changes of pods until `resume`. */
  async pause(discarded: readonly Pod[]): Promise<void> {
    const { statuses, images, runtime, volumes } = this.context;
    const uids = discarded.map(({ metadata }) => metadata.uid);
    this.isPaused = true;
    const stops = uids.map((uid) => this.workers.get(uid)?.stop());
    for (const uid of uids) this.workers.delete(uid);
    for (const worker of this.workers.values()) worker.stopProbes();
    await Promise.all(stops);
    for (const uid of uids) {
      for (const part of [statuses, images, runtime]) part.forget(uid);
      this.allocations.release(uid);
      await volumes.forget(uid);
    }
  }

  /** Does for the pods without a worker what `start` does for all. */
  async resume(): Promise<void> {
    const present = await this.adoptRuntime();
    this.isPaused = false;
    const unknown = new Map(this.boundPods().map((pod) => [pod.metadata.uid, pod]));
    for (const [uid, worker] of this.workers) {
      const pod = unknown.get(uid);
      unknown.delete(uid);
      worker.restartProbes();
      if (pod === undefined) worker.remove();
      else if (pod !== worker.currentPod) worker.update(pod);
    }
    for (const [uid, pod] of unknown) this.add(pod, present.has(uid));
    await this.removeOrphans(present);
  }

  /** The pods that have a worker. */
  list(): Pod[] {
    return [...this.workers.values()].map((worker) => worker.currentPod);
  }

  /** What the runtime had of each pod at its last sync. */
  inRuntime(): RuntimePod[] {
    return [...this.workers.values()].map((worker) => worker.inRuntime);
  }

  /** The pods that the node has taken and that have not ended, in their granted sizes. */
  active(): Pod[] {
    return this.allocations.pods();
  }

  /** Ends a pod; resolves when it has given back what it used. */
  async fail(pod: Pod, failure: PodFailure): Promise<void> {
    await this.workers.get(pod.metadata.uid)?.fail(failure);
  }

  wake(uid: string): void {
    this.workers.get(uid)?.wake();
  }

  /** Gives back the disk that pods still take after their end. */
  async discardEnded(): Promise<void> {
    for (const worker of [...this.workers.values()]) await worker.discardIfEnded();
  }

  find(namespace: string, name: string): Pod | undefined {
    return this.list().find(({ metadata }) => metadata.namespace === namespace && metadata.name === name);
  }

  /** Returns what the runtime has, which after a restore is what the pods' statuses report. */
  private async adoptRuntime(): ReturnType<NodeContext['runtime']['podsByUid']> {
    const { context } = this;
    await whenRestored(context.host.disk, async () => {
      const { restartsAll } = context.execution;
      const uids = this.boundPods().map(({ metadata }) => metadata.uid);
      this.restored = new Set(uids.filter((uid) => !this.workers.has(uid)));
      if (restartsAll && (await context.runtime.podsByUid()).size === 0) restartsAll(uids);
      this.resuming = await context.execution.resumeSandboxes?.(context, this.boundPods(), (uid) =>
        this.workers.has(uid),
      );
    });
    return context.runtime.podsByUid();
  }

  private boundPods(): Pod[] {
    return this.pods.lister.list().filter((pod) => !mirroredUid(pod));
  }

  private podChanged(previous: Pod | undefined, current: Pod | undefined, present: ReadonlyMap<string, unknown>): void {
    if (this.isPaused) return;
    if (previous && previous.metadata.uid !== current?.metadata.uid) this.workers.get(previous.metadata.uid)?.remove();
    if (!current) return;
    const known = this.workers.get(current.metadata.uid);
    if (known) known.update(current);
    else this.add(current, present.has(current.metadata.uid));
  }

  private add(pod: Pod, isRunning: boolean): void {
    const { uid } = pod.metadata;
    const { context, allocations } = this;
    const wasAdmitted = isRunning || pod.status.containerStatuses !== undefined;
    const granted = wasAdmitted ? asGranted(pod) : pod;
    if (wasAdmitted && !isTerminalPhase(pod.status.phase)) allocations.book(granted);
    const finished = () => {
      this.workers.delete(uid);
      context.statuses.forget(uid);
    };
    const worker = new PodWorker(context, granted, {
      admission: wasAdmitted ? undefined : this.admission,
      allocations,
      isResuming: this.resuming?.delete(uid) === true,
      isRestored: this.restored?.delete(uid) === true,
      finished,
    });
    this.workers.set(uid, worker);
    worker.update(pod);
  }

  private watchBinaries(): void {
    const { execution, host } = this.context;
    this.unwatchBinaries = execution.onProgramsChanged?.(() => {
      if (host.death?.aborted) return this.unwatchBinaries?.();
      for (const worker of this.workers.values()) worker.programsChanged();
    });
  }

  private podOf(id: string): string | undefined {
    const isIt = (one: { id: string }) => one.id === id;
    for (const [uid, { inRuntime }] of this.workers)
      if (inRuntime.sandboxes.some(isIt) || inRuntime.containers.some(isIt)) return uid;
    return undefined;
  }

  private runtimeChanged(uid: string | undefined): void {
    if (uid !== undefined) {
      this.workers.get(uid)?.wake();
      return;
    }
    this.onRuntimeBack?.();
    for (const worker of this.workers.values()) worker.wake();
  }

  /** What runs or lies here of pods that the API does not know any more. */
  private async removeOrphans(
    present: ReadonlyMap<string, { labels: Record<string, string>; containerNames: string[] }>,
  ): Promise<void> {
    // Logs go last: a kubelet that was killed while it removed a pod has left them, and maybe its cgroup.
    const logged = (await this.context.podLogs.list('')).flatMap((folder) => {
      const [namespace = '', name = '', uid] = folder.split('_');
      const labels = { [podNamespaceLabel]: namespace, [podNameLabel]: name };
      return uid ? [[uid, { labels, containerNames: [] }] as const] : [];
    });
    for (const [uid, { labels, containerNames }] of [...present, ...logged]) {
      if (this.workers.has(uid)) continue;
      this.add(orphanPod(uid, labels, containerNames), true);
      this.workers.get(uid)?.remove();
    }
    const { volumeDriver, folders, volumes } = this.context;
    for (const uid of await volumeDriver.list(folders.pods())) if (!this.workers.has(uid)) volumes.abandon(uid);
  }

  private refreshVolumes(): void {
    for (const worker of this.workers.values()) {
      worker
        .refreshVolumes()
        .catch((error: unknown) => this.context.host.logger.warn('volumes not refreshed', { error }));
    }
  }
}

/** As much of a pod as the runtime remembers: enough to take it away. */
function orphanPod(uid: string, labels: Record<string, string>, containerNames: readonly string[]): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: labels[podNameLabel] ?? uid,
      namespace: labels[podNamespaceLabel] ?? '',
      uid,
      creationTimestamp: '',
      resourceVersion: '',
    },
    spec: {
      containers: containerNames.map((name) => ({ name })),
      terminationGracePeriodSeconds: Number(labels[podGracePeriodAnnotation] ?? 30),
    },
    status: {},
  };
}
