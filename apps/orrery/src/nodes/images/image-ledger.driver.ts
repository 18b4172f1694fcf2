import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { clusterLayout } from '@orrery/cluster/basics';
import { archivedImages } from '@orrery/container-runtime';
import { normalizeImageReference } from '@orrery/cri';
import { type Disk, FileDisk } from '@orrery/runtime';

/** The last load or removal of a name. Between hosts, the later one wins. */
export interface ImageChange {
  readonly reference: string;
  /** Milliseconds since the epoch. A change at 0 stays on its host. */
  readonly at: number;
  readonly isRemoved: boolean;
}

/** A server that was away for more removals than this brings the oldest images back. */
const removalsMax = 1_000;

/** What a host knows of the cluster's loaded images. One file for each name, because commands run concurrently. */
export class ImageLedger {
  private readonly disk: Disk;
  private readonly archives: string;

  constructor(root: string) {
    this.disk = new FileDisk(join(root, 'image-changes'));
    this.archives = clusterLayout(root).archives;
  }

  /** By reference. Includes what was loaded without an entry, as by an earlier release. */
  async changes(): Promise<Map<string, ImageChange>> {
    const examples = await this.examples();
    const loads = (await archivedImages(this.archives)).flatMap(({ references, loadedAt }) =>
      references.map((reference) => ({ reference, at: examples.includes(reference) ? 0 : loadedAt, isRemoved: false })),
    );
    const present = new Set(loads.map(({ reference }) => reference));
    const entries = (await this.entries()).filter(({ reference, isRemoved }) => isRemoved || present.has(reference));
    return new Map([...loads, ...entries].map((change) => [change.reference, change]));
  }

  /** Records what a command does on this host, as later than all that is known of the name. */
  async note(reference: string, isRemoved: boolean): Promise<void> {
    const before = (await this.entries()).find((entry) => entry.reference === reference)?.at ?? 0;
    await this.write({ reference, isRemoved, at: Math.max(Date.now(), before + 1) });
  }

  async write(change: ImageChange): Promise<void> {
    await this.disk.writeFile(fileOf(change), Buffer.from(JSON.stringify(change)));
    if (!change.isRemoved) return;
    const removals = (await this.entries())
      .filter(({ isRemoved, at }) => isRemoved && at > 0)
      .sort((a, b) => b.at - a.at);
    for (const old of removals.slice(removalsMax)) await this.disk.remove(fileOf(old));
  }

  /** Reads no archive, of which one may be damaged. */
  async entries(): Promise<ImageChange[]> {
    const entries: ImageChange[] = [];
    for (const name of await this.disk.list('.')) {
      const content = /^[\da-f]{64}$/.test(name) && (await this.disk.readFile(name));
      if (content) entries.push(JSON.parse(Buffer.from(content).toString()));
    }
    return entries;
  }

  /** Each host builds these for itself, in `ensureExampleImages`. */
  private async examples(): Promise<string[]> {
    const stamp = await new FileDisk(this.archives).readFile('hello.stamp');
    const recipes: { reference: string }[] = stamp ? JSON.parse(Buffer.from(stamp).toString())[1] : [];
    return recipes.map(({ reference }) => normalizeImageReference(reference));
  }
}

function fileOf({ reference }: ImageChange): string {
  return createHash('sha256').update(reference).digest('hex');
}
