import { createHash, randomUUID } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { copyFile, link, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { ignoring, syncFolder } from '@orrery/runtime';
import { exists } from '../files/exists.driver.ts';
import { readArchive } from '../images/archive-contents.driver.ts';
import { ArchiveSource } from '../images/archive-source.driver.ts';
import { findLoadedManifest, type ImageConfig, sizeOf } from '../images/image-manifest.ts';
import { blobFile, type Load, type LoadedRecord, loadedSuffix, recordFile } from '../images/loaded-image.driver.ts';
import { uncompressed } from '../images/uncompressed.driver.ts';

export interface LoadedImage {
  readonly reference: string;
  /** Both are missing where the archive had no manifest for this machine. */
  readonly id?: string;
  readonly sizeBytes?: number;
}

/** Sees each image of an archive before any replaces an earlier load, and may throw. `config` is missing where the archive has none for this machine. */
export type ImageCheck = (reference: string, config: ImageConfig | undefined) => void;

/** Changes a cluster's folder of loaded images. Several processes may do so at once, and be killed at any time. */
export class LoadedImages {
  private readonly source: ArchiveSource;

  constructor(private readonly folder: string) {
    this.source = new ArchiveSource(folder);
  }

  /** Reads an uncompressed archive once, and resolves with its references. They replace earlier loads. */
  async add(tar: AsyncIterable<Uint8Array>, check?: ImageCheck): Promise<string[]> {
    const references = await this.import(tar, () => true, { check });
    const loads = await this.loads();
    for (const [at, load] of loads.entries()) {
      const isReplaced = (name: string) => loads.slice(at + 1).some((later) => later.references.has(name));
      // Archives with other names are the user's own.
      const isOurs = load.fileOf !== undefined || /-[a-f0-9]{8}\.tar$/.test(load.path);
      if (isOurs && [...load.references.keys()].every(isReplaced)) await this.delete(load);
    }
    return references;
  }

  async list(): Promise<LoadedImage[]> {
    const newest = new Map<string, { load: Load; digest: string }>();
    for (const load of await this.source.list())
      for (const [reference, digest] of load.references) newest.set(reference, { load, digest });
    const images: LoadedImage[] = [];
    for (const [reference, { load, digest }] of newest) {
      const read = async (of: string) => JSON.parse((await buffer(load.blob(of))).toString());
      const manifest = (await findLoadedManifest(digest, read).catch(() => undefined))?.document;
      images.push({ reference, ...(manifest && { id: manifest.config.digest, sizeBytes: sizeOf(manifest) }) });
    }
    return images;
  }

  /** The other images of a whole archive stay. */
  async remove(reference: string): Promise<void> {
    for (const load of await this.source.list()) {
      if (!load.references.has(reference)) continue;
      if (load.references.size > 1)
        await this.import(uncompressed(load.path), (other) => other !== reference, { loadedAt: load.loadedAt });
      await this.delete(load);
    }
  }

  /** Gives `work` an empty directory on the folder's file system. Also deletes those that killed processes have left. */
  async withDraft<T>(work: (draft: string) => Promise<T>): Promise<T> {
    await mkdir(this.folder, { recursive: true });
    for (const name of await readdir(this.folder)) {
      const owner = /^draft-(\d+)-[\da-f-]{36}$/.exec(name)?.[1];
      if (owner && !isAlive(Number(owner)))
        await rm(join(this.folder, name), { recursive: true, force: true }).catch(() => undefined);
    }
    const draft = join(this.folder, `draft-${process.pid}-${randomUUID()}`);
    await mkdir(draft);
    try {
      return await work(draft);
    } finally {
      await rm(draft, { recursive: true, force: true });
    }
  }

  /** A damaged archive of the user's does not keep other images from being loaded. */
  private loads(): Promise<Load[]> {
    return this.source.list().catch(() => []);
  }

  private import(
    tar: AsyncIterable<Uint8Array>,
    isWanted: (reference: string) => boolean,
    { loadedAt, check }: { readonly loadedAt?: number; readonly check?: ImageCheck | undefined },
  ): Promise<string[]> {
    return this.withDraft(async (draft) => {
      const { references, documents } = await readArchive(tar, async (content, digest) => {
        await pipeline(content, createWriteStream(join(draft, 'member'), { flush: true }));
        await rename(join(draft, 'member'), blobFile(draft, digest()));
      });
      for (const [digest, bytes] of documents) await writeFile(blobFile(draft, digest), bytes, { flush: true });
      const loads = await this.loads();
      // The clock may have been set back since the last load.
      const time = loadedAt ?? Math.max(Date.now(), ...loads.map((load) => Math.floor(load.loadedAt) + 1));
      const wanted = [...references].filter(([reference]) => isWanted(reference));
      for (const [reference, digest] of wanted) check?.(reference, await configOf(digest, draft));
      for (const [reference, digest] of wanted) await this.publish({ reference, digest, loadedAt: time }, draft);
      return wanted.map(([reference]) => reference);
    });
  }

  private async publish(record: LoadedRecord, draft: string): Promise<void> {
    const image = join(draft, 'image');
    await mkdir(image);
    const others = (await readdir(this.folder)).filter((name) => name.endsWith(loadedSuffix));
    for (const digest of await blobsOf(record.digest, draft)) {
      const [own, target] = [blobFile(draft, digest), blobFile(image, digest)];
      const candidates = [...others.map((name) => blobFile(join(this.folder, name), digest)), own];
      // The nodes report a blob that the archive lacks.
      if (!(await linkFirst(candidates, target)) && (await exists(own))) await copyFile(own, target);
    }
    await writeFile(join(image, recordFile), JSON.stringify(record), { flush: true });
    await syncFolder(image);
    await rename(image, join(this.folder, `${fileNameOf(record.reference)}-${randomUUID()}${loadedSuffix}`));
    await syncFolder(this.folder);
  }

  private delete({ path }: Load): Promise<void> {
    return this.withDraft(async (draft) => {
      await rename(path, join(draft, 'deleted')).catch(ignoring('ENOENT'));
      await rm(`${path}.index`, { force: true });
    });
  }
}

export function fileNameOf(reference: string): string {
  const readable = reference.replace(/[^A-Za-z0-9.-]+/g, '_').slice(0, 80);
  return `${readable}-${createHash('sha256').update(reference).digest('hex').slice(0, 8)}`;
}

async function readDocument(draft: string, digest: string) {
  return JSON.parse(await readFile(blobFile(draft, digest), 'utf8'));
}

function configOf(digest: string, draft: string): Promise<ImageConfig | undefined> {
  return findLoadedManifest(digest, (of) => readDocument(draft, of))
    .then(({ document }) => readDocument(draft, document.config.digest))
    .catch(() => undefined);
}

/** What this machine needs of an image, as far as the archive tells. */
async function blobsOf(digest: string, draft: string): Promise<string[]> {
  const digests: string[] = [];
  try {
    const { document } = await findLoadedManifest(digest, async (of) => {
      const read = await readDocument(draft, of);
      digests.push(of);
      return read;
    });
    digests.push(...[document.config, ...document.layers].map((blob) => blob.digest));
  } catch {
    // The nodes report an image that they cannot use.
  }
  return [...new Set(digests)].filter((one) => /^sha256:[a-f0-9]{64}$/.test(one));
}

async function linkFirst(candidates: readonly string[], target: string): Promise<boolean> {
  for (const candidate of candidates) {
    const failure = await link(candidate, target).catch((error: unknown) => error);
    if (failure === undefined) return true;
  }
  return false;
}

function isAlive(processId: number): boolean {
  try {
    return process.kill(processId, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}
