import { holdTime } from '@orrery/runtime';
import type { Plugin, PluginHandler } from '../../plugins/plugin-watcher.ts';
import type { CsiVolumes } from '../csi/csi-volumes.ts';
import { sourcesOf, type VolumeOrder, type VolumePlugin, type VolumeTools } from '../volume-plugin.ts';

/** Volumes of CSI drivers. The work is in `../csi`, which is loaded when the node meets its first driver or volume. */
export class CsiPlugin implements VolumePlugin, PluginHandler {
  readonly name = 'kubernetes.io/csi';
  private loading: Promise<CsiVolumes> | undefined;

  /** `progressed` is called when a driver or an attachment has come. */
  constructor(
    private readonly tools: VolumeTools,
    private readonly progressed: () => void,
  ) {}

  async start(): Promise<void> {
    const { driver, folders } = this.tools;
    if ((await driver.list(folders.csi())).length > 0) await this.volumes();
  }

  matches(order: VolumeOrder): boolean {
    return sourcesOf(order).csi !== undefined;
  }

  async setUp(order: VolumeOrder) {
    return (await this.volumes()).setUp(order);
  }

  async refresh(order: VolumeOrder) {
    await (await this.volumes()).refresh(order);
  }

  async tearDown(podUid: string) {
    await (await this.loading)?.tearDown(podUid);
  }

  async usage(order: VolumeOrder, path: string) {
    return (await this.volumes()).usage(order, path);
  }

  async register(plugin: Plugin) {
    await (await this.volumes()).drivers.register(plugin);
    this.progressed();
  }

  async deregister(plugin: Plugin) {
    (await this.volumes()).drivers.deregister(plugin);
  }

  private volumes(): Promise<CsiVolumes> {
    this.loading ??= holdTime(this.tools.host.timers, import('../csi/csi-volumes.ts')).then(async ({ CsiVolumes }) => {
      const volumes = new CsiVolumes(this.tools);
      await volumes.start(this.progressed);
      return volumes;
    });
    return this.loading;
  }
}
