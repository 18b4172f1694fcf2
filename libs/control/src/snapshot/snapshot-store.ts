import { alreadyExists, badRequest, notFound } from '@orrery/api/objects';
import { controlGroup } from '@orrery/api/simulation';
import type { Disk } from '@orrery/runtime';
import { decodeSnapshot, encodeSnapshot, type Snapshot } from './snapshot-file.ts';

const folder = 'snapshots';
const suffix = '.snapshot';
const resource = { group: controlGroup, resource: 'snapshots' };
const validName = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/;
const snapshotsMax = 100;

/** The named snapshots of a cluster, one file each. Throws `ApiError`, and `SnapshotError` for a file that it cannot read. */
export class SnapshotStore {
  constructor(private readonly disk: Disk) {}

  async names(): Promise<string[]> {
    const files = (await this.disk.list(folder)).filter((file) => file.endsWith(suffix));
    return files.map((file) => file.slice(0, -suffix.length)).filter((name) => validName.test(name));
  }

  async get(name: string): Promise<Snapshot> {
    const bytes = await this.disk.readFile(pathOf(name));
    if (bytes === undefined) throw notFound(resource, name);
    return decodeSnapshot(bytes, `the snapshot "${name}"`);
  }

  /** `take` is called only if the name is free. */
  async create(name: string, take: () => Promise<Snapshot>): Promise<Snapshot> {
    const [path, names] = [pathOf(name), await this.names()];
    if (names.includes(name)) throw alreadyExists(resource, name);
    if (names.length >= snapshotsMax) throw badRequest(`a cluster keeps at most ${snapshotsMax} snapshots: delete one`);
    const snapshot = await take();
    await this.disk.writeFile(path, encodeSnapshot(snapshot));
    return snapshot;
  }

  async delete(name: string): Promise<void> {
    if (!(await this.names()).includes(name)) throw notFound(resource, name);
    await this.disk.remove(pathOf(name));
  }
}

function pathOf(name: string): string {
  if (validName.test(name)) return `${folder}/${name}${suffix}`;
  const shown = JSON.stringify(name.slice(0, 80));
  throw badRequest(`a snapshot's name has up to 63 lower-case letters, digits, dots and dashes, unlike ${shown}`);
}
