import { createHash } from 'node:crypto';
import type { Volume } from '@orrery/api/objects';
import { holdTime, interned, SmallMap } from '@orrery/runtime';
import type { PayloadFile } from '../volume-driver.ts';
import { VolumeError } from '../volume-error.ts';
import type { ReadyFolder, VolumeOrder, VolumePlugin, VolumeTools } from '../volume-plugin.ts';
import { memoryBytes } from './empty-dir.ts';

const pageBytes = 4096;
const payloadBytesMax = 1024 * 1024;

/** A source whose files the node writes. */
export interface PayloadSource {
  readonly field: keyof Volume;
  /** Its part of the folder's name. */
  readonly folder: string;
  /** Kept off the disk. */
  readonly inMemory: boolean;
  files(order: VolumeOrder): Promise<PayloadFile[]>;
  /** For a volume whose files can wait for a reader: rejects where a source is missing. Undefined for the others. */
  check?(order: VolumeOrder): Promise<unknown> | undefined;
  forget?(podUid: string): void;
}

/** Contents from the API are read-only, whatever the mount says: many containers share them, and the node replaces them. */
export function payloadPlugin(
  { driver, folders, host, localVolumes }: VolumeTools,
  source: PayloadSource,
): VolumePlugin {
  /** Digests of what was last written, by pod uid, then by volume: an unchanged payload costs no look at the disk. */
  const written = new Map<string, SmallMap<string, string>>();
  const pathOf = ({ pod, volume }: VolumeOrder) => folders.volume(pod.metadata.uid, source.folder, volume.name);
  const readyFolder = (order: VolumeOrder): ReadyFolder => ({
    kind: 'folder',
    path: interned(pathOf(order)),
    readOnly: true,
    isOfPod: true,
  });

  async function refresh(order: VolumeOrder): Promise<void> {
    const { pod, volume } = order;
    const files = await source.files(order);
    if (source.inMemory && isTight(order)) checkFit(files, memoryBytes(order));
    const digest = digestOf(files);
    const ofPod = written.get(pod.metadata.uid) ?? new SmallMap<string, string>();
    if (ofPod.get(volume.name) === digest) return;
    const group = pod.spec.securityContext?.fsGroup;
    const place = source.inMemory ? { mode: 0o1777, memory: { sizeBytes: 0, shared: true } } : { mode: 0o777 };
    await driver.makeFolder(pathOf(order), { ...place, group });
    const writing = driver.writePayload(pathOf(order), files, group);
    await (localVolumes?.isOnDisk(pod.metadata.uid) ? holdTime(host.timers, writing) : writing);
    written.set(pod.metadata.uid, ofPod.set(volume.name, digest));
  }

  return {
    name: `kubernetes.io/${source.folder}`,
    matches: ({ volume }) => volume[source.field] !== undefined,
    async setUp(order) {
      await refresh(order);
      return readyFolder(order);
    },
    setUpEmpty: (order) => (isTight(order) ? undefined : source.check?.(order)?.then(() => readyFolder(order))),
    refresh,
    tearDown(podUid) {
      written.delete(podUid);
      source.forget?.(podUid);
    },
  };
}

/** Whether the pod's memory limit may be less than a payload, as one without a unit is. */
function isTight(order: VolumeOrder): boolean {
  return (
    order.pod.spec.containers.every(({ resources }) => resources?.limits?.memory) &&
    memoryBytes(order) < payloadBytesMax
  );
}

/** Upstream keeps the files in a tmpfs of the pod's memory limit. */
function checkFit(files: readonly PayloadFile[], limitBytes: number): void {
  const pagesOf = (bytes: number) => Math.ceil(bytes / pageBytes);
  if (limitBytes > 0 && files.reduce((sum, { data }) => sum + pagesOf(data.length), 0) > pagesOf(limitBytes))
    throw new VolumeError(`no space left on device: the pod's memory limit is ${limitBytes} bytes`);
}

function digestOf(files: readonly PayloadFile[]): string {
  const hash = createHash('sha256');
  for (const { path, data } of files) hash.update(`${path}\0${data.length}\0`).update(data);
  return hash.digest('base64');
}
