import {
  CSIDriver,
  CSINode,
  claimClass,
  claimsOfPod,
  type KubernetesRelease,
  type ObjectKey,
  PersistentVolume,
  PersistentVolumeClaim,
  type Pod,
  StorageClass,
  VolumeAttachment,
} from '@orrery/api/objects';
import type { Lister } from '@orrery/client';
import type { NodeInfo, PodInfo } from '../cluster-cache/node-info.ts';
import { accepted, type Plugin, type PluginContext, type PodOpinion, wakeUp } from '../framework/plugin.ts';
import { whenPodLeaves } from '../framework/wake-ups.ts';
import { exists, isNew, namesClaim } from '../volume-binding/volume-wake-ups.ts';

const nodeIndex = 'spec.nodeName';
const tooMany = ['node(s) exceed max volume count'];

/** Volumes by `driver/handle`, with their driver. */
type VolumesByDriver = Map<string, string>;

/** A node takes as many volumes of a CSI driver as the driver says on its CSINode. */
export class NodeVolumeLimits implements Plugin {
  readonly name = 'NodeVolumeLimits';
  readonly wakeOn = [
    wakeUp(CSINode, undefined, exists),
    whenPodLeaves((_, gone) => claimsOfPod(gone).length > 0),
    wakeUp(PersistentVolumeClaim, namesClaim, isNew),
    wakeUp(VolumeAttachment, undefined, ({ current }) => current === undefined),
  ];
  private readonly csiNodes: Lister<CSINode>;
  private readonly drivers: Lister<CSIDriver> | undefined;
  private readonly claims: Lister<PersistentVolumeClaim>;
  private readonly volumes: Lister<PersistentVolume>;
  private readonly classes: Lister<StorageClass>;
  private readonly attachments: Lister<VolumeAttachment>;

  constructor({ informers }: PluginContext, release: KubernetesRelease) {
    const indexes = { [nodeIndex]: ({ spec }: VolumeAttachment) => [spec.nodeName] };
    this.csiNodes = informers.for(CSINode).lister;
    this.claims = informers.for(PersistentVolumeClaim).lister;
    this.volumes = informers.for(PersistentVolume).lister;
    this.classes = informers.for(StorageClass).lister;
    this.attachments = informers.for(VolumeAttachment, { indexes }).lister;
    if (!release.has('VolumeLimitScaling')) return;
    this.drivers = informers.for(CSIDriver).lister;
    this.wakeOn.push(wakeUp(CSIDriver));
  }

  consider({ pod }: PodInfo): PodOpinion | undefined {
    const wanted = this.volumesOf([pod]);
    if (wanted.size === 0) return undefined;
    const required = [...wanted.values()].filter(
      (name) => this.drivers?.get({ namespace: '', name })?.spec.preventPodSchedulingIfMissing,
    );
    return {
      filter: (node) => {
        const missing = required.find((driver) => !this.driversOn(node).some(({ name }) => name === driver));
        if (missing !== undefined) return [`${missing} CSI driver is not installed on the node`];
        return this.hasRoom(node, wanted) ? accepted : tooMany;
      },
    };
  }

  private driversOn({ name }: NodeInfo) {
    return this.csiNodes.get({ namespace: '', name })?.spec.drivers ?? [];
  }

  private hasRoom(node: NodeInfo, wanted: VolumesByDriver): boolean {
    const limits = this.driversOn(node).filter(({ allocatable }) => allocatable?.count !== undefined);
    if (!limits.some(({ name }) => [...wanted.values()].includes(name))) return true;
    const present = this.volumesOf([...node.podInfos()].map((info) => info.pod));
    for (const [id, driver] of this.attachedTo(node.name)) present.set(id, driver);
    const all = new Map([...present, ...wanted]);
    const count = (volumes: VolumesByDriver, name: string) =>
      [...volumes.values()].filter((driver) => driver === name).length;
    return limits.every(
      ({ name, allocatable }) =>
        count(all, name) <= (allocatable?.count ?? 0) || count(all, name) === count(present, name),
    );
  }

  private volumesOf(pods: readonly Pod[]): VolumesByDriver {
    return new Map(pods.flatMap(claimsOfPod).flatMap((key) => this.volumeOf(key)));
  }

  private volumeOf(key: ObjectKey): [string, string][] {
    const claim = this.claims.get(key);
    if (claim === undefined) return [];
    const volume = this.volumes.get({ namespace: '', name: claim.spec.volumeName ?? '' });
    if (volume !== undefined) return idOf(volume);
    // It counts before it is made.
    const provisioner = this.classes.get({ namespace: '', name: claimClass(claim) ?? '' })?.provisioner;
    return provisioner === undefined ? [] : [[`${provisioner}/new ${claim.metadata.uid}`, provisioner]];
  }

  private attachedTo(node: string): [string, string][] {
    return this.attachments.byIndex(nodeIndex, node).flatMap(({ spec }) => {
      const volume = this.volumes.get({ namespace: '', name: spec.source.persistentVolumeName ?? '' });
      return volume === undefined ? [] : idOf(volume);
    });
  }
}

function idOf({ spec: { csi } }: PersistentVolume): [string, string][] {
  return csi === undefined ? [] : [[`${csi.driver}/${csi.volumeHandle}`, csi.driver]];
}
