import type { Pod } from '@orrery/api/objects';
import { type Eventually, holdTime, runTask } from '@orrery/runtime';
import type { MetricsRegistry } from '@orrery/service';
import type { PluginHandler } from '../plugins/plugin-watcher.ts';
import { keepTrying } from './keep-trying.ts';
import { ServiceAccountTokens } from './service-account-tokens.ts';
import { configMapPlugin } from './sources/config-map.ts';
import { CsiPlugin } from './sources/csi.ts';
import { downwardApiPlugin } from './sources/downward-api.ts';
import { emptyDirPlugin } from './sources/empty-dir.ts';
import { hostPathPlugin } from './sources/host-path.ts';
import { imagePlugin } from './sources/image.ts';
import { localPlugin } from './sources/local.ts';
import { nfsPlugin } from './sources/nfs.ts';
import { projectedPlugin } from './sources/projected.ts';
import { secretPlugin } from './sources/secret.ts';
import { standInPlugin } from './sources/stand-in.ts';
import { StorageOperations } from './storage-operations.ts';
import type { PodContext, ReadyVolumes, VolumePlugin, VolumeTools } from './volume-plugin.ts';
import { type VolumeCount, type VolumeStats, VolumesOfPod } from './volumes-of-pod.ts';

const sources = [
  projectedPlugin,
  configMapPlugin,
  secretPlugin,
  downwardApiPlugin,
  emptyDirPlugin,
  hostPathPlugin,
  imagePlugin,
  localPlugin,
  nfsPlugin,
];

/** The volumes of a node's pods. */
export class PodVolumes {
  /** By uid. */
  private readonly pods = new Map<string, VolumesOfPod>();
  private readonly tools: VolumeTools;
  private readonly csi: CsiPlugin;
  private readonly plugins: readonly VolumePlugin[];
  private readonly operations: StorageOperations;

  constructor(node: Omit<VolumeTools, 'tokens'>, metrics: MetricsRegistry, isImported = false) {
    const { api, host } = node;
    this.operations = new StorageOperations(metrics, host.clock);
    const signal = host.death ? AbortSignal.any([node.signal, host.death]) : node.signal;
    this.tools = { ...node, signal, tokens: new ServiceAccountTokens(api, host.clock) };
    this.csi = new CsiPlugin(this.tools, () => {
      for (const pod of this.pods.values()) pod.wake?.();
    });
    this.plugins = [
      ...(isImported ? [standInPlugin, ...sources] : sources).map((plugin) => plugin(this.tools)),
      this.csi,
    ];
  }

  /** Takes the plugins of the type `CSIPlugin`. */
  get csiDrivers(): PluginHandler {
    return this.csi;
  }

  /** Finds what an earlier kubelet has asked of drivers. Comes before all other calls. */
  start(): Promise<void> {
    return this.csi.start();
  }

  async stop(): Promise<void> {
    await Promise.all([...this.pods.values()].map((pod) => pod.end()));
  }

  /**
   * Sets up the volumes that the pod lacks; undefined while some are missing, with events that say why. Never waits for a driver or a server: `wake` is
   * called when another call is worth it. After a failure the caller tries again by itself.
   */
  setUp(context: PodContext, wake: () => void): Eventually<ReadyVolumes | undefined> {
    const { uid } = context.pod.metadata;
    const pod = this.pods.getOrInsertComputed(uid, () => new VolumesOfPod(this.tools, this.plugins, this.operations));
    return runTask(pod.setUp(context, wake));
  }

  /** A version of the pod that differs from the last only in its status. */
  replace(pod: Pod): void {
    this.pods.get(pod.metadata.uid)?.replace(pod);
  }

  /** Writes changed contents again, renews tokens and certificates, and grows volumes. Failures are told in events. */
  async refresh(context: PodContext): Promise<void> {
    await this.pods.get(context.pod.metadata.uid)?.refresh(context);
  }

  /** Removes the pod's folder. Throws while a driver has not let go of a volume there. */
  async tearDown(podUid: string): Promise<void> {
    const { driver, folders, tokens } = this.tools;
    const pod = this.pods.get(podUid);
    await pod?.end();
    this.pods.delete(podUid);
    // All volumes of a pod go together, so each is observed with the time of all.
    const plugins = (pod?.counts() ?? []).map(({ plugin }) => plugin);
    await this.operations.measure(plugins, 'volume_unmount', async () => {
      for (const plugin of this.plugins) await plugin.tearDown?.(podUid);
      const released = this.tools.localVolumes?.release(podUid);
      if (released) await holdTime(this.tools.host.timers, released);
      await driver.remove(folders.pod(podUid));
    });
    tokens.forget(podUid);
  }

  /** As a restart does: the pod's files stay, and its next `setUp` writes them again. Not for a pod with CSI volumes. */
  async forget(podUid: string): Promise<void> {
    await this.pods.get(podUid)?.end();
    this.pods.delete(podUid);
    for (const plugin of this.plugins) if (plugin !== this.csi) await plugin.tearDown?.(podUid);
    this.tools.tokens.forget(podUid);
  }

  /** Tears down, in the background, the volumes of a pod that has no worker: their driver may need the node's other pods to start first. */
  abandon(podUid: string): void {
    keepTrying(this.tools, { podUid }, () => this.tearDown(podUid));
  }

  counts(): VolumeCount[] {
    return [...this.pods.values()].flatMap((pod) => pod.counts());
  }

  stats(podUid: string): VolumeStats[] {
    return this.pods.get(podUid)?.stats() ?? [];
  }
}
