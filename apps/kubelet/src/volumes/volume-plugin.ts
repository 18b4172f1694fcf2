import type { Node, PersistentVolume, Pod, Volume } from '@orrery/api/objects';
import type { ApiClient, EventRecorder, Informer } from '@orrery/client';
import type { Host } from '@orrery/runtime';
import type { FieldContext } from '../environment/field-reference.ts';
import type { ObjectSource } from '../environment/object-source.ts';
import type { ClaimedVolume } from './claimed-volumes.ts';
import type { VolumeUsage } from './mounter.ts';
import type { NodeLogFolder } from './node-log-folder.ts';
import type { PodFolders } from './pod-folders.ts';
import type { ServiceAccountTokens } from './service-account-tokens.ts';
import type { VolumeDriver } from './volume-driver.ts';

/** One source of volumes. Each step may be repeated, also by a kubelet that has started anew; a pod has one step under way at a time. */
export interface VolumePlugin {
  /** Upstream's, for metrics: `kubernetes.io/empty-dir`. */
  readonly name: string;
  matches(order: VolumeOrder): boolean;
  setUp(order: VolumeOrder): Promise<ReadyVolume>;
  /** In place of `setUp`, for a volume in memory whose files can wait for a reader: the first `refresh` writes them. Undefined for the others. */
  setUpEmpty?(order: VolumeOrder): Promise<ReadyFolder> | undefined;
  /** Brings a volume that is set up to what the API says now. */
  refresh?(order: VolumeOrder): Promise<void>;
  /** Called for each pod, before its folder is unmounted and removed. The pod's object may be gone. */
  tearDown?(podUid: string): void | Promise<void>;
  /** May be called beside a step. */
  usage?(order: VolumeOrder, path: string): Promise<VolumeUsage | undefined> | undefined;
}

export interface PodContext extends FieldContext {
  /** Ends a pod that will never get its volumes here. Without it the pod waits. */
  readonly fail?: (failure: { readonly reason: string; readonly message: string }) => void;
}

/** One volume of one pod. */
export interface VolumeOrder extends PodContext {
  readonly volume: Volume;
  readonly claimed: ClaimedVolume | undefined;
  /** Aborts when the pod ends or the kubelet stops. */
  readonly signal: AbortSignal;
}

export interface ReadyFolder {
  readonly kind: 'folder';
  readonly path: string;
  /** Whatever a container's mount says. */
  readonly readOnly: boolean;
  /** The node has made it for this pod alone. */
  readonly isOfPod?: boolean;
  /** A folder from elsewhere that is mounted over the entry `name`. */
  readonly below?: { readonly name: string; readonly path: string };
}

export type ReadyVolume =
  | ReadyFolder
  | { readonly kind: 'device'; readonly path: string; readonly readOnly: boolean }
  /** `imageRef` is set by the first pull, so that all containers of the pod see one image. */
  | { readonly kind: 'image'; readonly reference: string; readonly pullPolicy: string | undefined; imageRef?: string };

/** By the name that the pod gives them. */
export type ReadyVolumes = ReadonlyMap<string, ReadyVolume>;

/** Keeps the volumes of a simulated node's pod on disk, once one of its containers runs a local binary. */
export interface LocalPodVolumes {
  /** Whether the pod has a mapped image, and its volumes are still in memory. */
  needsDisk(pod: Pod): boolean;
  isOnDisk(podUid: string): boolean;
  /** Keeps what containers have written. All volumes have to be set up again afterwards. */
  moveToDisk(podUid: string): Promise<void>;
  /** What containers are to mount in place of `volume`. */
  mount(order: VolumeOrder, volume: ReadyVolume): ReadyVolume;
  /** Removes the files that end with the pod. Undefined where it has none on disk. */
  release(podUid: string): Promise<void> | undefined;
}

/** What plugins have of their node. */
export interface VolumeTools {
  readonly host: Host;
  readonly api: ApiClient;
  readonly events: EventRecorder;
  readonly nodeName: string;
  /** Follows this node only. */
  readonly node: Informer<Node>;
  readonly driver: VolumeDriver;
  readonly localVolumes?: LocalPodVolumes | undefined;
  readonly folders: PodFolders;
  readonly logFolder: NodeLogFolder;
  readonly objects: ObjectSource;
  readonly tokens: ServiceAccountTokens;
  /** Aborts when the kubelet stops. */
  readonly signal: AbortSignal;
}

/** For the sources that a pod may name itself or through a claim. */
export function sourcesOf({
  volume,
  claimed,
}: Pick<VolumeOrder, 'volume' | 'claimed'>): Volume | PersistentVolume['spec'] {
  return claimed?.volume.spec ?? volume;
}

/** What events and folders call the volume. */
export function nameOf({ volume, claimed }: VolumeOrder): string {
  return claimed?.volume.metadata.name ?? volume.name;
}

export function isBlock({ claimed }: VolumeOrder): boolean {
  return claimed?.volume.spec.volumeMode === 'Block';
}

/** Gives a folder to the pod's `fsGroup`, where it has one. */
export async function applyFsGroup(
  { mounter }: VolumeDriver,
  { pod, signal }: VolumeOrder,
  folder: string,
): Promise<void> {
  const { fsGroup, fsGroupChangePolicy } = pod.spec.securityContext ?? {};
  if (fsGroup !== undefined) await mounter?.giveToGroup(folder, fsGroup, fsGroupChangePolicy, signal);
}
