import type { Disk, DiskFile } from '../disk/disk.ts';
import type { Host } from '../host.ts';
import type { Life } from './life.ts';
import { MortalTimers } from './mortal-timers.ts';

/** The host as a process sees it that may be killed at any moment. */
export function mortalHost(host: Host, life: Life): Host {
  const real = host.real && { real: { ...host.real, timers: new MortalTimers(host.real.timers, life) } };
  return { ...host, ...real, timers: life.timers, disk: mortalDisk(host.disk, life), death: life.death };
}

/** A disk that a dead process neither changes nor hears of. */
function mortalDisk(disk: Disk, life: Life): Disk {
  const files = new Set<DiskFile>();
  // As the kernel does for a process. Nobody is left to hear of a failure.
  const closeAll = () => {
    for (const file of files) file.close().catch(() => undefined);
    files.clear();
  };
  life.onEnd(closeAll);
  const open = async (path: string) => {
    const file = await disk.open(path);
    files.add(file);
    if (life.isOver) closeAll();
    return mortalFile(file, life, () => files.delete(file));
  };
  return {
    open: (path) => life.ask(() => open(path)),
    readFile: (path) => life.ask(() => disk.readFile(path)),
    writeFile: (path, data) => life.ask(() => disk.writeFile(path, data)),
    rename: (from, to) => life.ask(() => disk.rename(from, to)),
    list: (path) => life.ask(() => disk.list(path)),
    remove: (path) => life.ask(() => disk.remove(path)),
  };
}

function mortalFile(file: DiskFile, life: Life, forget: () => void): DiskFile {
  return {
    get size() {
      return file.size;
    },
    append: (data) => life.ask(() => file.append(data)),
    writeDurably: (offset, data) => life.ask(() => file.writeDurably(offset, data)),
    overwrite: (offset, data) => {
      if (!life.isOver) file.overwrite?.(offset, data);
    },
    allocate: (size) => life.ask(() => file.allocate(size)),
    read: (offset, length) => life.ask(() => file.read(offset, length)),
    truncate: (size) => life.ask(() => file.truncate(size)),
    sync: () => life.ask(() => file.sync()),
    close: () =>
      life.ask(() => {
        forget();
        return file.close();
      }),
  };
}
