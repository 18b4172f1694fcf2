import type { PersistentVolume, Pod, VolumeAttachment } from '@orrery/api/objects';
import type { EventRecorder } from '@orrery/client';
import type { PodsOfClaims } from '@orrery/controller';
import { type Milliseconds, parseTime } from '@orrery/runtime';
import type { NeededVolume } from './plan-attachments.ts';

/** After it, pods hear that their driver has not answered. */
export const attachPatience: Milliseconds = 120_000;

/** Tells pods how it goes with their volumes, each thing once. */
export class AttachmentNotices {
  /** The last trouble that pods have heard of, by the name of the attachment, until it is over. */
  private readonly troubles = new Map<string, string>();

  constructor(
    private readonly events: EventRecorder,
    private readonly pods: PodsOfClaims,
  ) {}

  /** Another node has the volume. */
  blocked(name: string, { volume, pods, otherNodes }: NeededVolume): void {
    const { namespace = '', name: claim = '' } = volume.spec.claimRef ?? {};
    const others = this.pods
      .of({ namespace, name: claim })
      .filter(({ spec }) => otherNodes.includes(spec.nodeName ?? ''));
    this.trouble(name, otherNodes.join(), pods, (pod) => multiAttachMessage(volume, pod, others));
  }

  /** What the driver says of an attachment that pods wait for, or that it is silent. */
  progress({ metadata, status }: VolumeAttachment, { volume, pods }: NeededVolume, now: Milliseconds): void {
    const { driver, volumeHandle } = volume.spec.csi ?? {};
    const isOverdue = !status.attached && now - (parseTime(metadata.creationTimestamp) ?? now) >= attachPatience;
    const silence = `timed out waiting for external-attacher of ${driver} CSI driver to attach volume ${volumeHandle}`;
    const { message = isOverdue ? silence : undefined, time } = status.attachError ?? {};
    if (message === undefined) return;
    const text = `AttachVolume.Attach failed for volume "${volume.metadata.name}" : ${message}`;
    this.trouble(metadata.name, `${time} ${message}`, pods, () => text);
  }

  attached(name: string, { volume, pods }: NeededVolume): void {
    this.troubles.delete(name);
    const text = `AttachVolume.Attach succeeded for volume "${volume.metadata.name}" `;
    for (const pod of pods) this.events.event(pod, 'Normal', 'SuccessfulAttachVolume', text);
  }

  forget(name: string): void {
    this.troubles.delete(name);
  }

  private trouble(name: string, what: string, pods: readonly Pod[], message: (pod: Pod) => string): void {
    if (this.troubles.get(name) === what) return;
    this.troubles.set(name, what);
    for (const pod of pods) this.events.event(pod, 'Warning', 'FailedAttachVolume', message(pod));
  }
}

/** Why a pod has to wait for its volume. It hears the names of pods in its own namespace only. `others`: pods that use the volume on other nodes. */
export function multiAttachMessage({ metadata }: PersistentVolume, pod: Pod, others: readonly Pod[]): string {
  const near = others.filter((other) => other.metadata.namespace === pod.metadata.namespace);
  const far = others.length - near.length;
  const users = [
    ...(near.length > 0 ? [`pod(s) ${near.map((other) => other.metadata.name).join(', ')}`] : []),
    ...(far > 0 ? [`${far} pod(s) in different namespaces`] : []),
  ];
  const cause =
    users.length === 0
      ? "Volume is already exclusively attached to one node and can't be attached to another"
      : `Volume is already used by ${users.join(' and ')}`;
  return `Multi-Attach error for volume "${metadata.name}" ${cause}`;
}
