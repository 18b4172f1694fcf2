import { nameOnNode, type PersistentVolume, type Pod, type VolumeAttachment } from '@orrery/api/objects';

/** A volume that pods of a node need to have there. */
export interface NeededVolume {
  readonly volume: PersistentVolume;
  readonly pods: readonly Pod[];
  /** Names of the other nodes that have it. */
  readonly otherNodes: readonly string[];
}

/** What is known about one node. */
export interface NodeVolumes {
  /** By the name of the attachment. */
  readonly needed: ReadonlyMap<string, NeededVolume>;
  readonly attachments: readonly VolumeAttachment[];
  /** The volume of an attachment; `undefined` where it is gone. */
  readonly volumeOf: (attachment: VolumeAttachment) => PersistentVolume | undefined;
  /** Volumes that the kubelet still uses, as it calls them. */
  readonly inUse: readonly string[];
  /** The node will never tell that it has let go of this one. */
  readonly isGivenUp: (attachment: VolumeAttachment) => boolean;
}

export interface AttachmentPlan {
  /** Names of attachments to make. */
  readonly attach: readonly string[];
  /** Names of attachments that cannot be made before another node has given the volume up. */
  readonly blocked: readonly string[];
  readonly detach: readonly VolumeAttachment[];
  /** No pod needs them, but the node has not let go. */
  readonly held: readonly VolumeAttachment[];
  /** What the node may mount. */
  readonly attached: readonly { readonly name: string; readonly devicePath: string }[];
}

export function planAttachments(node: NodeVolumes): AttachmentPlan {
  const { needed, attachments, volumeOf, inUse, isGivenUp } = node;
  const names = new Set(attachments.map(({ metadata }) => metadata.name));
  const missing = [...needed].filter(([name]) => !names.has(name));
  const blocked = missing.filter(([, { volume, otherNodes }]) => otherNodes.length > 0 && !isShared(volume));
  const surplus = attachments.filter(({ metadata }) => isComputedName(metadata.name) && !needed.has(metadata.name));
  const held = surplus.filter((attachment) => {
    const csi = volumeOf(attachment)?.spec.csi;
    return csi !== undefined && inUse.includes(nameOnNode(csi)) && !isGivenUp(attachment);
  });
  const detach = surplus.filter((attachment) => !held.includes(attachment));
  const attached = attachments
    .filter((attachment) => attachment.status.attached && !detach.includes(attachment))
    .flatMap((attachment) => volumeOf(attachment)?.spec.csi ?? [])
    .map((csi) => ({ name: nameOnNode(csi), devicePath: '' }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  return {
    attach: missing.filter((entry) => !blocked.includes(entry)).map(([name]) => name),
    blocked: blocked.map(([name]) => name),
    detach,
    held,
    attached,
  };
}

/** Volumes of which nobody knows better may be at several nodes: their driver refuses what it cannot do. */
function isShared({ spec }: PersistentVolume): boolean {
  const modes = spec.accessModes ?? [];
  return modes.length === 0 || modes.some((mode) => mode === 'ReadWriteMany' || mode === 'ReadOnlyMany');
}

/** Whether a controller like ours has made the attachment; a person's is left alone. */
function isComputedName(name: string): boolean {
  return /^csi-[0-9a-f]{64}$/.test(name);
}
