import {
  attachmentName,
  CSIDriver,
  claimOfVolume,
  PersistentVolume,
  PersistentVolumeClaim,
  type Pod,
  VolumeAttachment,
} from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import { isPodTerminal, PodsOfNodes } from '@orrery/controller';
import type { NeededVolume } from './plan-attachments.ts';

const volumeIndex = 'spec.source.persistentVolumeName';

/** Finds the volumes that the pods of a node need to have attached there. Make it before the informers start. */
export class NeededVolumes {
  private readonly claims: Lister<PersistentVolumeClaim>;
  private readonly volumes: Lister<PersistentVolume>;
  private readonly drivers: Lister<CSIDriver>;
  private readonly attachments: Lister<VolumeAttachment>;
  private readonly pods: PodsOfNodes;

  constructor(informers: Informers) {
    const indexes = { [volumeIndex]: ({ spec }: VolumeAttachment) => [spec.source.persistentVolumeName ?? ''] };
    this.claims = informers.for(PersistentVolumeClaim).lister;
    this.volumes = informers.for(PersistentVolume).lister;
    this.drivers = informers.for(CSIDriver).lister;
    this.attachments = informers.for(VolumeAttachment, { indexes }).lister;
    this.pods = new PodsOfNodes(informers);
  }

  /** By the name of the attachment. */
  of(nodeName: string): Map<string, NeededVolume> {
    const needed = new Map<string, NeededVolume>();
    for (const pod of this.pods.onNode(nodeName)) {
      if (isPodTerminal(pod)) continue;
      for (const volume of this.volumesOf(pod)) {
        const csi = volume.spec.csi;
        if (csi === undefined || !this.needsAttaching(csi.driver)) continue;
        const name = attachmentName(csi, nodeName);
        const pods = [...(needed.get(name)?.pods ?? []), pod];
        needed.set(name, { volume, pods, otherNodes: this.otherNodes(volume, nodeName) });
      }
    }
    return needed;
  }

  private volumesOf(pod: Pod): PersistentVolume[] {
    return (pod.spec.volumes ?? []).flatMap((source) => {
      const key = claimOfVolume(pod, source);
      const claim = key && this.claims.get(key);
      if (claim?.status.phase !== 'Bound') return [];
      return this.volumes.get({ namespace: '', name: claim.spec.volumeName ?? '' }) ?? [];
    });
  }

  /** A driver of which nobody has said anything is asked. */
  private needsAttaching(driver: string): boolean {
    return this.drivers.get({ namespace: '', name: driver })?.spec.attachRequired !== false;
  }

  private otherNodes({ metadata }: PersistentVolume, nodeName: string): string[] {
    const attachments = this.attachments.byIndex(volumeIndex, metadata.name);
    return attachments.map(({ spec }) => spec.nodeName).filter((name) => name !== nodeName);
  }
}
