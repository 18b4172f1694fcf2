import { decodeObject, type PersistentVolume, type Pod } from '@orrery/api/objects';
import { type Snapshot, someOf } from '@orrery/control';
import { driverName } from '@orrery/volume-provisioner';

/** Warns of the volumes whose files a snapshot of real containers lacks. `isOwnPath`: the hostPath is stored in the data directory. */
export function unsavedVolumes(
  { objects, volumes }: Snapshot,
  isOwnPath: (path: string) => boolean,
  consequence = 'a restore does not rewind them and forks share them',
): string[] {
  const stored = (resource: string) => objects.filter(({ key }) => key.startsWith(`/registry/core/${resource}/`));
  const persistent = stored('persistentvolumes').map(({ value }) => decodeObject<PersistentVolume>(value));
  if (!volumes)
    return persistent.length > 0
      ? ['the snapshot does not hold the data in volumes; orrery snapshot save --volumes includes it']
      : [];
  const names = new Set([
    ...persistent
      .filter(({ spec }) => (spec.hostPath ? !isOwnPath(spec.hostPath.path) : spec.csi?.driver !== driverName))
      .map(({ metadata }) => `PV ${metadata.name}`),
    ...stored('pods')
      .flatMap(({ value }) => decodeObject<Pod>(value).spec.volumes ?? [])
      .flatMap(({ hostPath, nfs }) =>
        hostPath && !isOwnPath(hostPath.path)
          ? `hostPath ${hostPath.path}`
          : nfs
            ? `NFS ${nfs.server}:${nfs.path}`
            : [],
      ),
  ]);
  if (names.size === 0) return [];
  return [`these volumes are outside the data directory, so ${consequence}: ${someOf(names)}`];
}
