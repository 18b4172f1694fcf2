import { deepEqual, type Pod, type Volume } from '@orrery/api/objects';
import { describeGrpcError } from '@orrery/grpc/plugins';
import {
  awaited,
  errorMessage,
  formatTime,
  holdTime,
  type Milliseconds,
  SmallMap,
  type Task,
  unlessAborted,
} from '@orrery/runtime';
import { claimedVolumeOf } from './claimed-volumes.ts';
import type { VolumeUsage } from './mounter.ts';
import type { PodFolders } from './pod-folders.ts';
import type { StorageOperations } from './storage-operations.ts';
import { VolumeError, VolumePendingError, VolumeStepError } from './volume-error.ts';
import {
  isBlock,
  nameOf,
  type PodContext,
  type ReadyVolume,
  type ReadyVolumes,
  sourcesOf,
  type VolumeOrder,
  type VolumePlugin,
  type VolumeTools,
} from './volume-plugin.ts';

/** An entry of a pod's `volume` in `/stats/summary`. */
export interface VolumeStats extends VolumeUsage {
  readonly time: string;
  readonly name: string;
  readonly pvcRef?: { readonly name: string; readonly namespace: string };
}

/** A volume that a pod needs. */
export interface VolumeCount {
  readonly plugin: string;
  readonly isSetUp: boolean;
}

interface MadeVolume extends Pick<VolumeOrder, 'volume' | 'claimed'> {
  readonly plugin: VolumePlugin;
  /** Its directory, until a reader has had the files written. */
  unread?: string | undefined;
}

/** Less than the time between two refreshes, so that each of them measures. */
const statsAgeMax: Milliseconds = 50_000;

/** The volumes of one pod, one round of work at a time. Failures become events. */
export class VolumesOfPod {
  private readonly ready = new SmallMap<string, ReadyVolume>();
  private readonly made = new SmallMap<string, MadeVolume>();
  /** The plugin's name for each volume whose set-up has been tried. */
  private readonly tried = new SmallMap<string, string>();
  private readonly measured = new SmallMap<string, VolumeStats>();
  /** Of the round that is under way; aborted for good by `end`. */
  private ending: AbortController | undefined;
  private context: PodContext | undefined;
  private round: Promise<void> | undefined;
  private measureAt: Milliseconds = 0;
  /** Set while the pod lacks a volume. */
  wake: (() => void) | undefined;

  constructor(
    private readonly tools: VolumeTools,
    private readonly plugins: readonly VolumePlugin[],
    private readonly operations: StorageOperations,
  ) {}

  *setUp(context: PodContext, wake: () => void): Task<ReadyVolumes | undefined> {
    this.follow(context);
    if (this.tools.localVolumes?.needsDisk(context.pod)) {
      const isMoved = yield* awaited(holdTime(this.tools.host.timers, this.moveToDisk(context.pod)));
      if (!isMoved) return undefined;
    }
    const isReady = ({ name }: Volume) => this.ready.has(name);
    const missing = (context.pod.spec.volumes ?? []).filter(
      (volume) => !isReady(volume) && usesOf(context.pod, volume).length > 0,
    );
    if (missing.length > 0 && this.round === undefined) {
      const round = this.work(context, missing, (order) => this.setUpOne(order));
      if (missing.some(mayTakeLong)) void round.then(() => missing.every(isReady) && wake());
      else yield* awaited(round);
    }
    this.wake = missing.every(isReady) ? undefined : wake;
    return this.wake ? undefined : this.ready;
  }

  async refresh(context: PodContext): Promise<void> {
    // A driver tells of an abnormal volume only when it is asked for figures.
    if ([...this.made.values()].some((made) => sourcesOf(made).csi)) this.measureIfDue();
    if (this.round !== undefined) return;
    const volumes = [...this.made.values()].flatMap(({ plugin, volume, unread }) =>
      plugin.refresh && !unread ? volume : [],
    );
    if (volumes.length === 0) return;
    await this.work(context, volumes, (order) => this.made.get(order.volume.name)?.plugin.refresh?.(order));
  }

  /** A version of the pod that differs only in its status. */
  replace(pod: Pod): void {
    this.context &&= { ...this.context, pod };
  }

  /** Resolves when no round is under way. */
  async end(): Promise<void> {
    this.ending ??= new AbortController();
    this.ending.abort();
    await this.round;
  }

  /** The last figures; old ones are measured again for the next caller. */
  stats(): VolumeStats[] {
    this.measureIfDue();
    return [...this.measured.values()];
  }

  counts(): VolumeCount[] {
    return [...this.tried].map(([name, plugin]) => ({ plugin, isSetUp: this.ready.has(name) }));
  }

  private async moveToDisk(pod: Pod): Promise<boolean> {
    try {
      await this.tools.localVolumes?.moveToDisk(pod.metadata.uid);
    } catch (error) {
      const message = `Unable to store the volumes of a local pod: ${errorMessage(error)}`;
      this.tools.events.event(pod, 'Warning', 'FailedMount', message);
      return false;
    }
    // The other plugins only forget what they have written.
    for (const made of this.made.values()) {
      this.markWritten(made);
      if (!sourcesOf(made).csi) await made.plugin.tearDown?.(pod.metadata.uid);
    }
    this.ready.clear();
    return true;
  }

  /** What the downward API shows of a pod is written as soon as it changes. */
  private follow(context: PodContext): void {
    const shown = ({ metadata, spec }: Pod) => [
      metadata.labels,
      metadata.annotations,
      spec.resources,
      spec.containers.map(({ resources }) => resources),
    ];
    const before = (this.context ?? context).pod;
    this.context = context;
    if (before === context.pod || this.made.size === 0 || deepEqual(shown(before), shown(context.pod))) return;
    void Promise.resolve(this.round).then(() => this.refresh(this.context ?? context));
  }

  private work(
    context: PodContext,
    volumes: readonly Volume[],
    step: (order: VolumeOrder) => Promise<void> | undefined,
  ): Promise<void> {
    this.ending ??= new AbortController();
    const { signal } = this.ending;
    const each = async () => {
      for (const volume of volumes) {
        if (signal.aborted) return;
        let order: VolumeOrder = { ...context, volume, claimed: undefined, signal };
        try {
          order = { ...order, claimed: await claimedVolumeOf(this.tools.api, context.pod, volume) };
          await step(order);
        } catch (error) {
          if (!signal.aborted && !(error instanceof VolumePendingError)) this.tell(order, error);
        }
      }
    };
    this.round = each().finally(() => {
      this.round = undefined;
      if (!signal.aborted && !context.pod.spec.volumes?.some(mayTakeLong)) this.ending = undefined;
    });
    return this.round;
  }

  private async setUpOne(order: VolumeOrder): Promise<void> {
    const { pod, volume } = order;
    const [mode, wrongUse] = isBlock(order) ? ['Block', 'volumeMounts'] : ['Filesystem', 'volumeDevices'];
    if (usesOf(pod, volume).includes(wrongUse)) {
      throw new VolumeError(`volume ${volume.name} has volumeMode ${mode}, but is specified in ${wrongUse}`);
    }
    const plugin = this.plugins.find((one) => one.matches(order));
    if (plugin === undefined) throw new VolumeError('no volume plugin matched');
    this.tried.set(volume.name, plugin.name);
    const { driver, localVolumes } = this.tools;
    const isInMemory = driver.setFill !== undefined && !localVolumes?.isOnDisk(pod.metadata.uid);
    const empty = isInMemory ? plugin.setUpEmpty?.(order) : undefined;
    const ready = await this.operations.measure([plugin.name], 'volume_mount', () => empty ?? plugin.setUp(order));
    const made = { plugin, volume, claimed: order.claimed, unread: (await empty)?.path };
    const lasting = driver.links ? ready : outsideOfPod(order, ready, this.tools.folders);
    this.ready.set(volume.name, localVolumes?.mount(order, lasting) ?? lasting);
    this.made.set(volume.name, made);
    if (made.unread) this.fillOnRead(made, made.unread);
  }

  /** The reader does not wait for a kubelet that has stopped or crashed. */
  private fillOnRead(made: MadeVolume, folder: string): void {
    this.tools.driver.setFill?.(folder, () => unlessAborted(this.fill(made), this.tools.signal).catch(() => undefined));
  }

  private async fill(made: MadeVolume): Promise<void> {
    while (this.round) await this.round;
    if (!made.unread || !this.context || this.tools.signal.aborted) return;
    await this.work(this.context, [made.volume], async (order) => {
      await made.plugin.refresh?.(order);
      this.markWritten(made);
    });
  }

  private markWritten(made: MadeVolume): void {
    if (made.unread) this.tools.driver.setFill?.(made.unread, undefined);
    made.unread = undefined;
  }

  private tell(order: VolumeOrder, error: unknown): void {
    const step = error instanceof VolumeStepError ? error.step : 'MountVolume.SetUp';
    const reason = step.startsWith('MapVolume')
      ? 'FailedMapVolume'
      : step.startsWith('NodeExpand')
        ? 'VolumeResizeFailed'
        : 'FailedMount';
    this.tools.events.event(
      order.pod,
      'Warning',
      reason,
      `${step} failed for volume "${nameOf(order)}" : ${describeGrpcError(error)}`,
    );
  }

  private measureIfDue(): void {
    if (this.context && this.made.size > 0 && this.tools.host.clock.now() >= this.measureAt)
      void this.measure(this.context);
  }

  private async measure(context: PodContext): Promise<void> {
    const { clock, logger } = this.tools.host;
    this.measureAt = Number.POSITIVE_INFINITY;
    const signal = this.ending?.signal ?? this.tools.signal;
    for (const [name, { plugin, ...made }] of this.made) {
      const order = { ...context, ...made, signal };
      const volume = this.ready.get(name);
      if (volume === undefined || volume.kind === 'image') continue;
      const usage = await plugin
        .usage?.(order, volume.path)
        ?.catch((error: unknown) => logger.debug('volume not measured', { name, error }));
      const claim = order.claimed?.claim.metadata;
      const pvcRef = claim && { name: claim.name, namespace: claim.namespace ?? '' };
      if (usage) this.measured.set(name, { time: formatTime(clock.now()), ...usage, name, ...(pvcRef && { pvcRef }) });
    }
    this.measureAt = clock.now() + statsAgeMax;
  }
}

/** A simulated node mounts nothing, so a PV gets a path of its own, below which the runtime keeps its files for the next pod. */
function outsideOfPod({ pod, claimed }: VolumeOrder, volume: ReadyVolume, folders: PodFolders): ReadyVolume {
  if (!claimed || volume.kind !== 'folder' || !volume.path.startsWith(folders.pod(pod.metadata.uid))) return volume;
  return { ...volume, path: `/persistent-volumes/${encodeURIComponent(claimed.volume.metadata.name)}` };
}

/** The fields of containers that name the volume. One that none names is not set up. */
function usesOf({ spec }: Pod, volume: Volume): string[] {
  const containers = [...spec.containers, ...(spec.initContainers ?? []), ...(spec.ephemeralContainers ?? [])];
  return (['volumeMounts', 'volumeDevices'] as const).filter((use) =>
    containers.some((container) => container[use]?.some(({ name }) => name === volume.name)),
  );
}

/** A driver or a server has a part in these. */
export function mayTakeLong({ persistentVolumeClaim, ephemeral, csi, nfs }: Volume): boolean {
  return Boolean(persistentVolumeClaim ?? ephemeral ?? csi ?? nfs);
}
