import { PersistentVolume } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { type Disk, parseTime } from '@orrery/runtime';
import { driverName, recordsFolder, type VolumeProvisionerConfig } from '../volume-provisioner-config.ts';
import { bytesOf } from './sizes.ts';
import type { Stored } from './volume-disk.ts';

/** After a restore, a node without saved data has the volumes that the PersistentVolumes name, and no others. Its volume snapshots stay. */
export async function adoptVolumes(
  api: ApiClient,
  disk: Disk,
  { nodeName, localData }: VolumeProvisionerConfig,
): Promise<Stored[]> {
  const adopted: Stored[] = [];
  const dropped = new Set<string>();
  for (const file of await disk.list(recordsFolder)) {
    const path = `${recordsFolder}/${file}`;
    const isVolume =
      file.endsWith('.json') && !JSON.parse(new TextDecoder().decode(await disk.readFile(path))).snapshotOf;
    if (!isVolume) continue;
    await disk.remove(path);
    dropped.add(file.slice(0, -'.json'.length));
  }
  for (const { metadata, spec } of (await api.list(PersistentVolume)).items) {
    const [, node, name] =
      /^(.+)\/(\w[\w.-]*)$/.exec(spec.csi?.driver === driverName ? spec.csi.volumeHandle : '') ?? [];
    if (node !== nodeName || name === undefined) continue;
    const stored: Stored = {
      name,
      form: spec.volumeMode === 'Block' ? 'block' : 'folder',
      bytes: Number(bytesOf(spec.capacity?.storage)),
      createdAt: parseTime(metadata.creationTimestamp) ?? 0,
    };
    await disk.writeFile(`${recordsFolder}/${name}.json`, Buffer.from(JSON.stringify(stored)));
    dropped.delete(name);
    adopted.push(stored);
  }
  const data = localData?.();
  if (data) for (const name of dropped) await data.remove(`${nodeName}/${name}`);
  return adopted;
}
