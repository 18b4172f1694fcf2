import { hash } from 'node:crypto';
import type { CSIDriver, CSIPersistentVolumeSource } from '@orrery/api/objects';
import type { VolumeCapability, VolumeCapability_AccessMode_Mode } from '@orrery/proto/csi';
import type { PodFolders } from '../pod-folders.ts';
import { VolumeError } from '../volume-error.ts';
import { isBlock, nameOf, type VolumeOrder } from '../volume-plugin.ts';
import type { CsiDriver } from './csi-drivers.ts';

/** One CSI volume of one pod, claimed or inline. */
export interface CsiOrder extends VolumeOrder {
  readonly source: CSIPersistentVolumeSource;
  /** Undefined for a driver without a CSIDriver. */
  readonly driverSpec: CSIDriver['spec'] | undefined;
  readonly readOnly: boolean;
  readonly stagingPath: string;
  readonly targetPath: string;
}

export function csiSourceOf({ pod, volume, claimed }: VolumeOrder): CSIPersistentVolumeSource {
  if (claimed?.volume.spec.csi) return claimed.volume.spec.csi;
  const { uid, namespace } = pod.metadata;
  const { driver = '', nodePublishSecretRef: secret, ...rest } = volume.csi ?? {};
  return {
    ...rest,
    driver,
    volumeHandle: `csi-${hash('sha256', uid + volume.name)}`,
    nodePublishSecretRef: secret && { ...secret, namespace },
  };
}

export function csiOrder(order: VolumeOrder, driverSpec: CsiOrder['driverSpec'], folders: PodFolders): CsiOrder {
  const source = csiSourceOf(order);
  const { uid } = order.pod.metadata;
  return {
    ...order,
    source,
    driverSpec,
    readOnly: Boolean(source.readOnly || order.claimed?.readOnly),
    stagingPath: `${folders.csi()}/${source.driver}/${hash('sha256', source.volumeHandle)}/globalmount`,
    targetPath: `${folders.volume(uid, 'csi', nameOf(order))}/${isBlock(order) ? 'device' : 'mount'}`,
  };
}

/** Throws `VolumeError` where the driver does not offer claimed, or inline, volumes. */
export function checkLifecycle({ claimed, source, driverSpec }: CsiOrder): void {
  const mode = claimed ? 'Persistent' : 'Ephemeral';
  const modes = driverSpec?.volumeLifecycleModes ?? ['Persistent'];
  if (modes.includes(mode)) return;
  const cause = driverSpec ? `only supports [${modes.map((one) => `"${one}"`).join(' ')}]` : 'no CSIDriver object';
  throw new VolumeError(
    `kubernetes.io/csi: mounter.SetupAt failed to check volume lifecycle mode: volume mode "${mode}" not supported by driver ${source.driver} (${cause})`,
  );
}

type Abilities = Pick<CsiDriver, 'can'>;

export function capabilityOf(order: CsiOrder, driver: Abilities): VolumeCapability {
  const { accessModes = [], mountOptions: mountFlags = [] } = order.claimed?.volume.spec ?? {};
  const accessMode = { mode: accessModeOf(accessModes[0], driver) };
  if (isBlock(order)) return { accessMode, block: {} };
  const group = driver.can('VOLUME_MOUNT_GROUP') ? order.pod.spec.securityContext?.fsGroup : undefined;
  return {
    accessMode,
    mount: { fsType: order.source.fsType ?? '', mountFlags, volumeMountGroup: String(group ?? '') },
  };
}

function accessModeOf(mode: string | undefined, driver: Abilities): VolumeCapability_AccessMode_Mode {
  if (mode === 'ReadOnlyMany') return 'MULTI_NODE_READER_ONLY';
  if (mode === 'ReadWriteMany') return 'MULTI_NODE_MULTI_WRITER';
  if (!driver.can('SINGLE_NODE_MULTI_WRITER')) return 'SINGLE_NODE_WRITER';
  return mode === 'ReadWriteOncePod' ? 'SINGLE_NODE_SINGLE_WRITER' : 'SINGLE_NODE_MULTI_WRITER';
}

/** Whether the node gives the volume's files to the pod's `fsGroup`. */
export function takesFsGroup(order: CsiOrder, driver: Abilities): boolean {
  const policy = order.driverSpec?.fsGroupPolicy;
  if (policy === 'None' || order.readOnly || isBlock(order) || driver.can('VOLUME_MOUNT_GROUP')) return false;
  const isOfOneNode = order.claimed?.volume.spec.accessModes?.some((mode) => mode.startsWith('ReadWriteOnce')) ?? true;
  return policy === 'File' || (Boolean(order.source.fsType) && isOfOneNode);
}

/** What a driver that asks for it hears of the pod. */
export function podInfoOf({ pod, claimed, driverSpec }: CsiOrder): Record<string, string> {
  if (!driverSpec?.podInfoOnMount) return {};
  return {
    'csi.storage.k8s.io/pod.name': pod.metadata.name,
    'csi.storage.k8s.io/pod.namespace': pod.metadata.namespace ?? '',
    'csi.storage.k8s.io/pod.uid': pod.metadata.uid,
    'csi.storage.k8s.io/serviceAccount.name': pod.spec.serviceAccountName ?? '',
    'csi.storage.k8s.io/ephemeral': String(claimed === undefined),
  };
}

/** As the driver sees it; empty where the volume is not staged. */
export function stagingTargetOf(order: CsiOrder, driver: CsiDriver): string {
  return order.claimed && driver.can('STAGE_UNSTAGE_VOLUME') ? driver.sees(order.stagingPath) : '';
}
