import type { Cri } from '@orrery/cri';
import type { Logger } from '@orrery/runtime';
import {
  containerNameLabel,
  podNameLabel,
  podNamespaceLabel,
  podUidLabel,
  restartCountAnnotation,
} from '../cri/pod-labels.ts';
import { type NodeLogFolder, standardPodLogs } from '../volumes/node-log-folder.ts';
import { containerLogPath, podLogFolder } from '../volumes/pod-folders.ts';
import type { VolumeDriver } from '../volumes/volume-driver.ts';

/** A container as the runtime lists it. */
interface LabelledContainer {
  readonly id: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/** With `.log`, the longest file name. */
const nameLengthMax = 251;

/** `/var/log/containers/POD_NAMESPACE_CONTAINER-ID.log`: a link to the log of each container in the runtime. A failure is logged, and stops no pod. */
export class ContainerLogLinks {
  /** The links' names by pod UID and container ID. */
  private readonly names = new Map<string, Map<string, string>>();

  constructor(
    private readonly folder: NodeLogFolder,
    private readonly driver: VolumeDriver,
    private readonly logger: Logger,
  ) {}

  /** Catches up with the containers that came and went while no kubelet ran. */
  async restore(cri: Cri): Promise<void> {
    if (!this.driver.links) return;
    const { containers } = await cri.listContainers({ filter: undefined });
    for (const container of containers) await this.add(container);
    const wanted = new Set([...this.names.values()].flatMap((ofPod) => [...ofPod.values()]));
    for (const name of await this.driver.list(this.folder.containers)) if (!wanted.has(name)) await this.remove(name);
  }

  async add({ id, labels, annotations }: LabelledContainer): Promise<void> {
    const { [podNameLabel]: pod, [podNamespaceLabel]: namespace, [podUidLabel]: uid } = labels;
    const container = labels[containerNameLabel];
    if (!this.driver.links || !pod || !namespace || !uid || !container) return;
    const name = `${`${pod}_${namespace}_${container}-${id}`.slice(0, nameLengthMax)}.log`;
    const log = containerLogPath(container, Number(annotations[restartCountAnnotation] ?? 0));
    this.names.set(uid, (this.names.get(uid) ?? new Map<string, string>()).set(id, name));
    await this.driver.links
      .make(`${this.folder.containers}/${name}`, `${standardPodLogs}/${podLogFolder(namespace, pod, uid)}/${log}`)
      .catch((error: unknown) => this.logger.warn('container log not linked', { link: name, error }));
  }

  /** Removes the pod's links but those of `containerIds`. */
  async keepOnly(podUid: string, containerIds: readonly string[]): Promise<void> {
    const ofPod = this.names.get(podUid);
    if (!ofPod) return;
    for (const [id, name] of ofPod) {
      if (containerIds.includes(id)) continue;
      ofPod.delete(id);
      // Names that were cut before the ID are shared by a container's runs.
      if (![...ofPod.values()].includes(name)) await this.remove(name);
    }
    if (ofPod.size === 0) this.names.delete(podUid);
  }

  private async remove(name: string): Promise<void> {
    await this.driver.links
      ?.remove(`${this.folder.containers}/${name}`)
      .catch((error: unknown) => this.logger.warn('container log link not removed', { link: name, error }));
  }
}
