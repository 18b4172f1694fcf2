import type { Disk } from '@orrery/runtime';

/** The ID of the image that a name stands for on the node. */
type FindImage = (image: string) => Promise<{ readonly id: string } | undefined>;

/** Stands for the login of a pull whose outcome is unknown, and matches no pod's. */
const unknownLogin = 'unknown';
const recordsFolder = 'private-images';
const intentsFolder = 'private-pulls';

interface Intent {
  readonly image: string;
  /** What the name stood for before the pull. */
  readonly presentId?: string | undefined;
}

/**
 * Which logins have pulled each image of the node. An image is on the node before its record is, so a pull is announced on disk first: neither another
 * pod nor a restarted kubelet takes its result for a preloaded image.
 */
export class PullRecords {
  private readonly known = new Map<string, readonly string[]>();
  /** By file name. */
  private readonly intents = new Map<string, Intent>();
  private recovery: Promise<void> | undefined;
  private intentCount = 0;

  constructor(
    private readonly disk: Disk,
    private readonly find: FindImage,
  ) {}

  /** The hashes of its logins, or the uids of their ServiceAccounts; none for an image without a record. */
  async loginsOf(imageId: string): Promise<readonly string[]> {
    await this.recovered();
    // The pull may end during the search, so the record is read last.
    let isArriving = false;
    for (const intent of [...this.intents.values()]) isArriving ||= (await this.resultOf(intent)) === imageId;
    const recorded = await this.recordOf(imageId);
    return isArriving && recorded.length === 0 ? [unknownLogin] : recorded;
  }

  /** Runs a pull that may bring a private image, and that records its result. */
  async announcing<T>(image: string, pull: (presentId: string | undefined) => Promise<T>): Promise<T> {
    await this.recovered();
    const presentId = (await this.find(image))?.id;
    const isOpen = presentId !== undefined && (await this.loginsOf(presentId)).length === 0;
    const intent = { image, presentId: isOpen ? presentId : undefined };
    const file = `${intentsFolder}/${this.intentCount++}`;
    await this.disk.writeFile(file, Buffer.from(JSON.stringify(intent)));
    this.intents.set(file, intent);
    const pulled = await pull(intent.presentId).catch(async (error: unknown) => {
      await this.abandon(file, intent);
      throw error;
    });
    this.intents.delete(file);
    await this.disk.remove(file);
    return pulled;
  }

  async recordOf(imageId: string): Promise<readonly string[]> {
    if (!this.known.has(imageId)) {
      const stored = await this.disk.readFile(fileOf(imageId));
      if (!this.known.has(imageId)) this.known.set(imageId, stored ? Buffer.from(stored).toString().split('\n') : []);
    }
    return this.known.get(imageId) ?? [];
  }

  /** No hashes remove the record. */
  async record(imageId: string, hashes: readonly string[]): Promise<void> {
    const text = hashes.join('\n');
    if (text === (await this.recordOf(imageId)).join('\n')) return;
    this.known.set(imageId, hashes);
    await (text ? this.disk.writeFile(fileOf(imageId), Buffer.from(text)) : this.disk.remove(fileOf(imageId)));
  }

  async forget(imageId: string): Promise<void> {
    this.known.delete(imageId);
    await this.disk.remove(fileOf(imageId));
  }

  private recovered(): Promise<void> {
    this.recovery ??= this.recover().catch((error: unknown) => {
      this.recovery = undefined;
      throw error;
    });
    return this.recovery;
  }

  private async recover(): Promise<void> {
    for (const name of await this.disk.list(intentsFolder)) {
      const file = `${intentsFolder}/${name}`;
      const stored = /^\d+$/.test(name) && (await this.disk.readFile(file));
      if (stored) await this.abandon(file, JSON.parse(Buffer.from(stored).toString()));
    }
  }

  /** The runtime may have finished a pull that the kubelet has not seen succeed. */
  private async abandon(file: string, intent: Intent): Promise<void> {
    const imageId = await this.resultOf(intent);
    if (imageId !== undefined && (await this.recordOf(imageId)).length === 0)
      await this.record(imageId, [unknownLogin]);
    this.intents.delete(file);
    await this.disk.remove(file);
  }

  private async resultOf({ image, presentId }: Intent): Promise<string | undefined> {
    const id = (await this.find(image))?.id;
    return id === presentId ? undefined : id;
  }
}

function fileOf(imageId: string): string {
  return `${recordsFolder}/${encodeURIComponent(imageId)}`;
}
