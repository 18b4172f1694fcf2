import type { PluginSockets } from '@orrery/grpc/plugins';

export const volumeProvisionerUser = 'system:volume-provisioner';
export const driverName = 'local.orrery.dev';
/** The provisioner of kind's default class. */
export const localPathName = 'rancher.io/local-path';
/** Nodes have this label before the driver has started. */
export const topologyKey = 'kubernetes.io/hostname';
export const snapshotGroup = 'snapshot.storage.k8s.io';
/** Of the service's own disk: a file for each volume and snapshot. */
export const recordsFolder = 'volumes';

export interface VolumeProvisionerSettings {
  readonly nodeName: string;
  /** Absolute. Sockets and data are below it. */
  readonly kubeletFolder: string;
  /** Volumes have sizes, but no contents. */
  readonly simulated: boolean;
  /** For a real node that starts from a snapshot without data: its PersistentVolumes get empty volumes. */
  readonly restoresEmpty?: boolean;
  /** This instance keeps the CSIDriver and the default StorageClass. */
  readonly installs: boolean;
  /** It also serves the classes of `rancher.io/local-path`, within the limits of that provisioner. */
  readonly servesLocalPath?: boolean;
  /** What the sizes of volumes and snapshots may add up to, as a quantity. Default: the size of the file system; `100Gi` where simulated. */
  readonly capacity?: string;
  /** Path of a kubeconfig: the service works for that cluster, which may be any Kubernetes, over HTTPS. Default: the cluster that it is part of. */
  readonly kubeconfig?: string;
}

export interface VolumeProvisionerConfig extends VolumeProvisionerSettings {
  /** Default: the machine's. */
  readonly sockets?: PluginSockets;
  /** On a simulated node. Returns undefined while the cluster cannot have local pods. */
  readonly localData?: () => LocalVolumeData | undefined;
}

/** What local processes have written to simulated volumes, by handle. A volume without data is no error. */
export interface LocalVolumeData {
  copy(from: string, to: string): Promise<void>;
  remove(handle: string): Promise<void>;
}

export function provisionerNames({ servesLocalPath }: VolumeProvisionerSettings): string[] {
  return servesLocalPath ? [driverName, localPathName] : [driverName];
}
