import { hash } from 'node:crypto';

/** Annotations by which binder, scheduler, provisioners and attachers tell each other how far a claim and its volume have come. */
export const volumeAnnotations = {
  /** On claims that have been bound: from then on a missing volume is a loss. */
  bindCompleted: 'pv.kubernetes.io/bind-completed',
  /** On claims and volumes that a controller has brought together, and may part again. Without it a person has. */
  boundByController: 'pv.kubernetes.io/bound-by-controller',
  /** On claims: the node that the scheduler has chosen for the first pod that needs the volume. */
  selectedNode: 'volume.kubernetes.io/selected-node',
  /** On claims: who is to make the volume. */
  storageProvisioner: 'volume.kubernetes.io/storage-provisioner',
  betaStorageProvisioner: 'volume.beta.kubernetes.io/storage-provisioner',
  /** On claims: who is to make their volume larger. */
  storageResizer: 'volume.kubernetes.io/storage-resizer',
  /** On volumes: who has made them. */
  provisionedBy: 'pv.kubernetes.io/provisioned-by',
  /** On volumes that are being resized: what the claim still has. */
  preResizeCapacity: 'volume.alpha.kubernetes.io/pre-resize-capacity',
} as const;

/** What tells a CSI volume from all others. */
export interface CsiVolumeId {
  readonly driver: string;
  readonly volumeHandle: string;
}

/** The name of the attachment of a volume to a node; controller, kubelets and drivers each compute it. */
export function attachmentName({ volumeHandle, driver }: CsiVolumeId, node: string): string {
  return `csi-${hash('sha256', `${volumeHandle}${driver}${node}`)}`;
}

/** What the status of a node calls the volume. */
export function nameOnNode({ driver, volumeHandle }: CsiVolumeId): string {
  return `kubernetes.io/csi/${driver}^${volumeHandle}`;
}
