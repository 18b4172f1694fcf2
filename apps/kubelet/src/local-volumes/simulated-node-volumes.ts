import type { Pod } from '@orrery/api/objects';
import type { PluginSockets } from '@orrery/grpc/plugins';
import type * as cri from '@orrery/proto/cri';
import { invariant, MemoryDisk } from '@orrery/runtime';
import type { LocalPodAccess } from '@orrery/service';
import { hasMappedImage } from '../pod-lifecycle/pod-shape.ts';
import { MemoryVolumes } from '../volumes/memory-volumes.ts';
import { OnDemandDisk } from '../volumes/on-demand-disk.ts';
import type { VolumeDriver } from '../volumes/volume-driver.ts';
import type { LocalPodVolumes, ReadyVolume, VolumeOrder } from '../volumes/volume-plugin.ts';
import type { ConfinedPath } from './confined-path.driver.ts';
import { mixedDisk, mixedVolumes } from './mixed-volumes.ts';
import { PodOnDisk } from './pod-on-disk.ts';
import { VolumeDirectory } from './volume-directory.driver.ts';

/** The volumes of a simulated node: in memory, but on disk for each pod with a mapped image. It outlives the node's kubelet and runtime. */
export class SimulatedNodeVolumes implements LocalPodVolumes {
  /** The volumes of the pods without a local binary. */
  readonly memory = new OnDemandDisk(new MemoryDisk());
  /** What simulated containers read and write. Paths are relative to the kubelet's directory. */
  readonly disk: ReturnType<typeof mixedDisk>;
  /** By uid. */
  private readonly pods = new Map<string, PodOnDisk>();
  private kubeletFolder = '';

  constructor(
    private readonly node: string,
    private readonly localPods: LocalPodAccess & { readonly directory: string | undefined },
  ) {
    this.disk = mixedDisk(this.memory, (path) => this.locate(`${this.kubeletFolder}/${path}`));
  }

  driver(kubeletFolder: string, sockets: PluginSockets): VolumeDriver {
    this.kubeletFolder = kubeletFolder;
    return {
      ...mixedVolumes(new MemoryVolumes(this.memory, kubeletFolder, sockets), (path) => this.locate(path)),
      setFill: (folder, fill) => this.memory.setFill(folder.slice(kubeletFolder.length + 1), fill),
    };
  }

  needsDisk(pod: Pod): boolean {
    return this.localPods.hasMappings && hasMappedImage(pod, this.localPods) && !this.isOnDisk(pod.metadata.uid);
  }

  isOnDisk(uid: string): boolean {
    return this.pods.has(uid);
  }

  async moveToDisk(uid: string): Promise<void> {
    invariant(this.localPods.directory !== undefined, 'an image is mapped, but local pods have no directory');
    const directory = new VolumeDirectory(this.localPods.directory);
    directory.create();
    await directory.pod(uid).remove();
    directory.pod(uid).makeDirectory(0o700);
    for (const kept of ['etc-hosts', 'containers', 'volumes/kubernetes.io~empty-dir'])
      await this.copy(`pods/${uid}/${kept}`, directory.pod(uid).below(kept));
    this.pods.set(uid, new PodOnDisk(directory, this.node, uid, `${this.kubeletFolder}/pods/${uid}`));
    // The kubelet finds abandoned pods by listing the memory.
    await this.memory.writeFile(`pods/${uid}/on-disk`, new Uint8Array());
  }

  mount(order: VolumeOrder, volume: ReadyVolume): ReadyVolume {
    const pod = this.pods.get(order.pod.metadata.uid);
    return pod && volume.kind === 'folder' ? pod.mount(order, volume) : volume;
  }

  release(uid: string): Promise<void> | undefined {
    return this.pods
      .get(uid)
      ?.locate('')
      .remove()
      .then(() => void this.pods.delete(uid));
  }

  /** The real files behind a local container's mounts. */
  async materialize(mounts: readonly cri.Mount[]) {
    return mounts.map(({ containerPath, hostPath, readonly, image }) => {
      if (image) throw new Error(`cannot mount ${containerPath}: a local binary cannot use an image volume`);
      const file = this.locate(hostPath);
      if (!file) throw new Error(`cannot mount ${containerPath}: ${hostPath} is not a volume of a local pod`);
      if (file.kind() === 'missing') file.makeDirectory();
      return { containerPath, source: file.text, isFile: file.kind() === 'file', isReadOnly: readonly };
    });
  }

  /** Undefined for what is in memory, which includes the kubelet's own records of a local pod. */
  private locate(path: string): ConfinedPath | undefined {
    if (this.pods.size === 0 || !path.startsWith(this.kubeletFolder)) return undefined;
    const [, uid = '', rest = ''] =
      /^\/pods\/([^/]+)(\/(?:volumes\/|containers\/|etc-hosts).*)$/s.exec(path.slice(this.kubeletFolder.length)) ?? [];
    return this.pods.get(uid)?.locate(rest);
  }

  private async copy(path: string, target: ConfinedPath): Promise<void> {
    const data = await this.memory.readFile(path);
    if (data) target.write(data);
    else for (const name of await this.memory.list(path)) await this.copy(`${path}/${name}`, target.below(name));
  }
}
