import { alreadyExists, badRequest, notFound } from '@orrery/api/objects';
import { controlGroup } from '@orrery/api/simulation';
import type { Disk } from '@orrery/runtime';
import { openSnapshot, type Snapshot, SnapshotError, type SnapshotVault, sealSnapshot } from './snapshot-file.ts';

const folder = 'snapshots';
const suffix = '.snapshot';
/** Of the snapshot that a fork came from. It is not listed, and gives way to a save under its name. */
const inheritedSuffix = '.inherited';
const resource = { group: controlGroup, resource: 'snapshots' };
const validName = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/;
const snapshotsMax = 100;

/** Ends the name of a snapshot that `orrery fork` saves and deletes. It is not listed, and removed at the next start. */
export const temporarySnapshotSuffix = '.orrery-fork';

/** The named snapshots of a cluster, one file each. Throws `ApiError`, and `SnapshotError` for a file that it cannot read. */
export class SnapshotStore {
  constructor(
    private readonly disk: Disk,
    private readonly vault?: SnapshotVault,
  ) {}

  async names(): Promise<string[]> {
    return (await this.allNames()).filter((name) => !name.endsWith(temporarySnapshotSuffix));
  }

  /** What killed saves and forks have left. Not during a save. */
  async removeLeftovers(): Promise<void> {
    await this.disk.removeUnfinished?.(folder);
    for (const name of await this.allNames())
      if (name.endsWith(temporarySnapshotSuffix)) await this.disk.remove(pathOf(name));
  }

  private async allNames(ending = suffix): Promise<string[]> {
    const files = (await this.disk.list(folder)).filter((file) => file.endsWith(ending));
    return files.map((file) => file.slice(0, -ending.length)).filter((name) => validName.test(name));
  }

  async has(name: string): Promise<boolean> {
    return [...(await this.allNames()), ...(await this.allNames(inheritedSuffix))].includes(name);
  }

  async get(name: string): Promise<Snapshot> {
    const bytes = (await this.disk.readFile(pathOf(name))) ?? (await this.disk.readFile(pathOf(name, inheritedSuffix)));
    if (bytes === undefined) throw notFound(resource, name);
    return openSnapshot(bytes, `the snapshot "${name}"`, this.vault);
  }

  /** `take` is called only if the name is free, or with `replace`. After a failure the old snapshot is still there. */
  async create(name: string, take: () => Promise<Snapshot>, replace = false): Promise<Snapshot> {
    const [path, names] = [pathOf(name), await this.allNames()];
    const exists = names.includes(name);
    if (exists && !replace) throw alreadyExists(resource, name);
    if (!exists && names.length >= snapshotsMax)
      throw badRequest(`a cluster keeps at most ${snapshotsMax} snapshots: delete one`);
    const snapshot = await take();
    await this.write(path, snapshot);
    await this.removeInherited(name);
    return snapshot;
  }

  /** Gives a fork the snapshot that it came from. */
  inherit(name: string, snapshot: Snapshot): Promise<void> {
    return this.write(pathOf(name, inheritedSuffix), snapshot);
  }

  /** Replaces each snapshot, also an inherited one, with what `change` returns for it, under the current keys. One that cannot be read stays. */
  async rewrite(change: (snapshot: Snapshot) => Snapshot = (same) => same): Promise<void> {
    for (const ending of [suffix, inheritedSuffix])
      for (const name of await this.allNames(ending)) {
        const snapshot = await this.get(name).catch((error: unknown) =>
          error instanceof SnapshotError ? undefined : Promise.reject(error),
        );
        if (snapshot) await this.write(pathOf(name, ending), change(snapshot));
      }
  }

  async delete(name: string): Promise<void> {
    if (!(await this.has(name))) throw notFound(resource, name);
    await this.removeInherited(name);
    await this.disk.remove(pathOf(name));
  }

  private async write(path: string, snapshot: Snapshot): Promise<void> {
    await this.disk.writeFile(path, await sealSnapshot(snapshot, this.vault));
  }

  private async removeInherited(name: string): Promise<void> {
    if ((await this.allNames(inheritedSuffix)).includes(name)) await this.disk.remove(pathOf(name, inheritedSuffix));
  }
}

function pathOf(name: string, ending = suffix): string {
  if (validName.test(name)) return `${folder}/${name}${ending}`;
  const shown = JSON.stringify(name.slice(0, 80));
  throw badRequest(`a snapshot's name has up to 63 lower-case letters, digits, dots and dashes, unlike ${shown}`);
}
