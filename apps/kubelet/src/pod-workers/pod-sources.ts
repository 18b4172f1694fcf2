import { isServicePod, keyOf, type Node, Pod } from '@orrery/api/objects';
import type { Subscription } from '@orrery/bus';
import type { Informer } from '@orrery/client';
import { FileDisk, holdTime, type Milliseconds } from '@orrery/runtime';
import { pathOnNode } from '../plugins/standard-folder.ts';
import { isTerminalPhase, isTerminating } from '../pod-lifecycle/pod-shape.ts';
import type { ManifestFolder } from '../static-pods/manifest-folder.ts';
import { mirroredUid, mirrorPod } from '../static-pods/mirror-pod.ts';
import { Alarm } from '../timing/alarm.ts';
import type { NodeContext } from './node-context.ts';
import { deleteFromApi } from './pod-terminator.ts';
import { RetryDelays } from './retry-delays.ts';

export interface PodListener {
  changed(previous: Pod | undefined, current: Pod | undefined): void;
  /** Whether a pod of that name is still on the node. */
  has(namespace: string, name: string): boolean;
}

const waitInterval: Milliseconds = 1_000;

/** The pods that a node is to run: those that the API binds to it, and the static ones of its folder, which it shows in the API by mirror pods. */
export class PodSources {
  /** The static pods that the listener has been told, by uid. */
  private readonly running = new Map<string, Pod>();
  private readonly alarm: Alarm;
  private readonly retries = new RetryDelays<'sync'>();
  private folder: ManifestFolder | undefined;
  private subscription: Subscription | undefined;
  private work = Promise.resolve();

  constructor(
    private readonly context: NodeContext,
    private readonly pods: Informer<Pod>,
    private readonly node: () => Node | undefined,
    private readonly listener: PodListener,
  ) {
    this.alarm = new Alarm(context.host, () => {
      this.work = this.work.then(() => this.sync());
    });
  }

  /** Resolves when the listener knows all present pods. */
  async start(): Promise<void> {
    const { policy, folders, sandbox, host } = this.context;
    const path = policy.staticPodPath;
    if (path) {
      // It brings the API server's rules with it.
      const { ManifestFolder } = await holdTime(host.timers, import('../static-pods/manifest-folder.ts'));
      this.folder = new ManifestFolder(new FileDisk(pathOnNode(path, folders.root)), sandbox.nodeHostname, host);
    }
    this.subscription = this.pods.onChange(({ previous, current }) => {
      const [before, now] = [previous, current].map((pod) => (mirroredUid(pod) === undefined ? pod : undefined));
      if (before !== previous || now !== current) this.alarm.after(0);
      this.listener.changed(before, now);
    });
    if (path) this.work = this.sync();
    await this.work;
  }

  async stop(): Promise<void> {
    this.alarm.stop();
    await this.subscription?.stop();
    await this.work;
  }

  private async sync(): Promise<void> {
    const { host, policy } = this.context;
    try {
      if (this.folder) {
        this.alarm.after(policy.fileCheckIntervalMs);
        this.run(await holdTime(host.timers, this.folder.read()));
      }
      await this.deleteStaleMirrors();
      await Promise.all([...this.running.values()].map((pod) => this.show(pod)));
      this.retries.succeeded('sync');
    } catch (error) {
      host.logger.warn('static pods not brought up to date', { error });
      this.alarm.after(this.retries.failed('sync'));
    }
  }

  /** A changed pod starts when the old one of its name has gone. */
  private run(wanted: readonly Pod[]): void {
    for (const [uid, pod] of this.running) {
      if (wanted.some(({ metadata }) => metadata.uid === uid)) continue;
      this.running.delete(uid);
      this.listener.changed(pod, undefined);
    }
    for (const pod of wanted.filter(({ metadata }) => !this.running.has(metadata.uid))) {
      const { namespace = '', name, uid } = pod.metadata;
      if (this.listener.has(namespace, name)) {
        this.alarm.after(waitInterval);
        continue;
      }
      const mirror = this.pods.lister.get(keyOf(pod));
      const goesOn =
        mirror && mirroredUid(mirror) === uid && !isTerminalPhase(mirror.status.phase) && !mirror.status.reason;
      const resumed = goesOn ? { ...pod, status: mirror.status } : pod;
      this.running.set(uid, resumed);
      this.listener.changed(undefined, resumed);
    }
  }

  private async deleteStaleMirrors(): Promise<void> {
    for (const pod of this.pods.lister.list()) {
      const uid = mirroredUid(pod);
      // An imported node has no manifests for its static pods, which still take their room.
      const isBacked = this.running.has(uid ?? '') || this.context.imported !== undefined;
      if (uid !== undefined && !isServicePod(pod) && (isTerminating(pod) || !isBacked))
        await deleteFromApi(this.context.api, pod);
    }
  }

  private async show(pod: Pod): Promise<void> {
    const { api, statuses } = this.context;
    const node = this.node();
    const mirror = this.pods.lister.get(keyOf(pod)) ?? (node && (await api.create(Pod, mirrorPod(pod, node))));
    if (!mirror) this.alarm.after(waitInterval);
    else if (mirroredUid(mirror) === pod.metadata.uid) statuses.mirror(pod, mirror);
  }
}
