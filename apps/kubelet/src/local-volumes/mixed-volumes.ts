import type { Disk } from '@orrery/runtime';
import { writeAtomically } from '../volumes/atomic-payload.driver.ts';
import type { MemoryVolumes } from '../volumes/memory-volumes.ts';
import type { PayloadFile, VolumeDriver } from '../volumes/volume-driver.ts';
import { ConfinedPath } from './confined-path.driver.ts';

/** Undefined for a path that is in memory. */
type Locate = (path: string) => ConfinedPath | undefined;

/** Of a real file that a simulated container reads; the rest is cut. */
const fileBytesMax = 16 * 1024 * 1024;

/** The kubelet's view of volumes of which some are on disk. */
export function mixedVolumes(memory: MemoryVolumes, locate: Locate): VolumeDriver {
  const onDisk = router(locate);
  /** A link that leads out of its volume counts as a missing file. */
  const ifAccessible = <T>(path: string, work: (file: ConfinedPath) => T) => onDisk(path, work)?.catch(() => undefined);
  return {
    sockets: memory.sockets,
    makeFolder: (path, options) => onDisk(path, (file) => file.makeDirectory(options?.mode)) ?? memory.makeFolder(path),
    writePayload: (folder, files, group) =>
      onDisk(folder, (file) => writeAtomically(file.resolve(), ownedByUser(files, group))) ??
      memory.writePayload(folder, files),
    writeFile: (path, data, mode) => onDisk(path, (file) => file.write(data, mode)) ?? memory.writeFile(path, data),
    readFile: (path, bytesMax, side) =>
      ifAccessible(path, (file) => file.read(bytesMax, side)) ?? memory.readFile(path, bytesMax, side),
    readInside: (folder, path, bytesMax) =>
      ifAccessible(folder, (volume) => inside(volume, path).read(bytesMax)) ??
      memory.readInside(folder, path, bytesMax),
    kindOf: (path) => onDisk(path, (file) => file.kind()) ?? memory.kindOf(path),
    async resolveInside(folder, path) {
      if (!locate(folder)) return memory.resolveInside(folder, path);
      const resolved = await ifAccessible(folder, (volume) => inside(volume, path).resolve());
      return resolved === undefined ? undefined : `${folder}/${path}`;
    },
    list: (path) => onDisk(path, (file) => file.list()) ?? memory.list(path),
    remove: (path) => onDisk(path, (file) => file.remove()) ?? memory.remove(path),
  };
}

/** Simulated containers' view of them. */
export function mixedDisk(memory: Disk, locate: Locate): Disk & { readonly realFile: Locate } {
  const onDisk = router(locate);
  return {
    realFile: locate,
    open: (path) => memory.open(path),
    rename: (from, to) => memory.rename(from, to),
    readFile: (path) => onDisk(path, (file) => file.read(fileBytesMax)) ?? memory.readFile(path),
    writeFile: (path, data) => onDisk(path, (file) => file.write(data)) ?? memory.writeFile(path, data),
    // `ls` does not show the links and generations of a payload.
    list: (path) => onDisk(path, (file) => file.list().filter((name) => !name.startsWith('..'))) ?? memory.list(path),
    remove: (path) => onDisk(path, (file) => file.remove()) ?? memory.remove(path),
  };
}

/** Does `work` for a path that is on disk, and returns undefined for others. */
function router(locate: Locate) {
  return <T>(path: string, work: (file: ConfinedPath) => T | Promise<T>): Promise<T> | undefined => {
    const file = locate(path);
    return file && Promise.resolve(file).then(work);
  };
}

function inside(volume: ConfinedPath, path: string): ConfinedPath {
  return new ConfinedPath(volume.resolve(), path);
}

/** A local process runs as the cluster's owner, whatever `runAsUser` and `fsGroup` say. */
function ownedByUser(files: readonly PayloadFile[], group: number | undefined): PayloadFile[] {
  return files.map(({ path, data, mode }) => ({ path, data, mode: mode | (group === undefined ? 0o400 : 0o440) }));
}
