import { createHash, hash } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, readlink, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { parseImageReference } from '@orrery/cri';
import { writeTar } from '@orrery/runtime/tar';
import { archivedImages } from '../image-build/export-archive.driver.ts';
import { importArchive } from '../image-build/image-archives.driver.ts';
import { LoadedImages } from '../image-build/loaded-images.driver.ts';
import { ArchiveSource } from './archive-source.driver.ts';
import type { ImageManifest } from './image-manifest.ts';

const layerBytes = 1024 * 1024;
let folder: string;
let archives: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'orrery-archives-'));
  archives = join(folder, 'archives');
  await mkdir(archives);
});
afterEach(() => rm(folder, { recursive: true }));

/** Bytes that cannot be compressed. */
const layerOf = (name: string) => createHash('shake128', { outputLength: layerBytes }).update(name).digest();

/** As `docker save` writes it. */
function saved(...names: string[]): Uint8Array {
  const manifest = names.map((name) => ({ Config: 'config.json', RepoTags: [`${name}:1`], Layers: [name] }));
  return writeTar([
    ...names.map((name) => ({ path: name, type: 'file' as const, content: layerOf(name) })),
    { path: 'config.json', type: 'file', content: Buffer.from('{}') },
    { path: 'manifest.json', type: 'file', content: Buffer.from(JSON.stringify(manifest)) },
  ]);
}

async function load(archive: Uint8Array): Promise<void> {
  await writeFile(join(folder, 'saved'), archive);
  await importArchive(join(folder, 'saved'), archives);
}

/** Whether a node that has just started finds the image, with its own layer. */
async function pulls(name: string): Promise<boolean> {
  const found = await new ArchiveSource(archives).find(parseImageReference(`${name}:1`));
  if (!found) return false;
  const { layers } = JSON.parse(Buffer.from(await found.manifest(found.digest)).toString()) as ImageManifest;
  return hash('sha256', await buffer(found.blob(layers[0]?.digest ?? ''))) === hash('sha256', layerOf(name));
}

async function bytesReadBy(work: () => Promise<void>): Promise<number> {
  const count = async () => Number(/rchar: (\d+)/.exec(await readFile('/proc/self/io', 'utf8'))?.[1]);
  const before = await count();
  await work();
  return (await count()) - before;
}

async function openFiles(): Promise<string[]> {
  const targets = (await readdir('/proc/self/fd')).map((fd) => readlink(`/proc/self/fd/${fd}`).catch(() => ''));
  return (await Promise.all(targets)).filter((target) => target.startsWith(folder));
}

/** How many layers' worth of disk the folder takes. */
async function layersStored(): Promise<number> {
  const files = await Promise.all(
    (await readdir(archives, { recursive: true })).map((name) => stat(join(archives, name))),
  );
  const sizes = new Map(files.map(({ ino, size }) => [ino, size]));
  return Math.round([...sizes.values()].reduce((sum, size) => sum + size, 0) / layerBytes);
}

describe('image archives [needs linux]', () => {
  it('may have a layer as a link to its twin, as docker save writes it', async () => {
    const manifest = [{ Config: 'config.json', RepoTags: ['twin:1'], Layers: ['b/layer.tar'] }];
    await load(
      writeTar([
        { path: 'b/layer.tar', type: 'symlink', linkTarget: '../a/layer.tar' },
        { path: 'a/layer.tar', type: 'file', content: layerOf('twin') },
        { path: 'config.json', type: 'file', content: Buffer.from('{}') },
        { path: 'manifest.json', type: 'file', content: Buffer.from(JSON.stringify(manifest)) },
      ]),
    );
    expect(await pulls('twin')).toBe(true);
  });

  it('store a layer once for all tags, until the last of them is removed', async () => {
    const build = (tag: string, layer: string) => {
      const manifest = [{ Config: 'config.json', RepoTags: [`${tag}:1`], Layers: ['layer'] }];
      return writeTar([
        { path: 'layer', type: 'file', content: layerOf(layer) },
        { path: 'config.json', type: 'file', content: Buffer.from(JSON.stringify({ tag })) },
        { path: 'manifest.json', type: 'file', content: Buffer.from(JSON.stringify(manifest)) },
      ]);
    };
    await load(build('a', 'replaced'));
    for (const tag of ['a', 'b', 'c']) await load(build(tag, 'c'));
    expect(await layersStored()).toBe(1);
    const loaded = new LoadedImages(archives);
    for (const tag of ['a', 'b']) await loaded.remove(`docker.io/library/${tag}:1`);
    expect([await pulls('a'), await pulls('c')]).toEqual([false, true]);
    await loaded.remove('docker.io/library/c:1');
    expect(await readdir(archives)).toEqual([]);
  });

  it('of an earlier release are listed, and keep their other images when one is removed', async () => {
    await writeFile(join(archives, 'a_b-0123abcd.tar'), saved('a', 'b'));
    const loaded = new LoadedImages(archives);
    expect((await loaded.list()).map(({ sizeBytes }) => sizeBytes)).toEqual([layerBytes + 2, layerBytes + 2]);
    await loaded.remove('docker.io/library/a:1');
    expect([await pulls('a'), await pulls('b'), await layersStored()]).toEqual([false, true, 1]);
  });

  it('are put together again for an external runtime', async () => {
    await load(saved('a'));
    const [image] = await archivedImages(archives);
    const exported = await image?.withArchive((path) => readFile(path));
    await rm(archives, { recursive: true });
    await load(exported ?? new Uint8Array());
    expect(await pulls('a')).toBe(true);
  });

  it('are read only where the wanted image is, and not at all for an image that none has', async () => {
    await writeFile(join(archives, 'whole.tar'), saved('a', 'b', 'c', 'wanted'));
    for (const name of ['d', 'e', 'f']) await load(saved(name));
    expect(await bytesReadBy(async () => expect(await pulls('wanted')).toBe(true))).toBeLessThan(2 * layerBytes);
    expect(await bytesReadBy(async () => expect(await pulls('other')).toBe(false))).toBeLessThan(layerBytes);
  });

  it('without an index get one from the first node, and again when they or it have changed', async () => {
    const path = join(archives, 'copied.tar');
    await writeFile(path, saved('a', 'b'));
    expect(await pulls('a')).toBe(true);
    expect(await bytesReadBy(async () => expect(await pulls('other')).toBe(false))).toBeLessThan(layerBytes);
    await writeFile(path, saved('c', 'd'));
    await utimes(path, 1, 1);
    expect([await pulls('a'), await pulls('d')]).toEqual([false, true]);
    await writeFile(`${path}.index`, '{"stamp":');
    expect(await pulls('c')).toBe(true);
  });

  it.each([
    ['plain', (bytes: Uint8Array) => bytes],
    ['gzip', (bytes: Uint8Array) => gzipSync(bytes)],
    ['zstd', (bytes: Uint8Array) => zstdCompressSync(bytes)],
  ])('are closed after a pull, and after a failed load: %s', async (_, compress) => {
    await load(compress(saved('a', 'b', 'c', 'd')));
    expect([await pulls('a'), await pulls('b')]).toEqual([true, true]);
    await expect(load(compress(layerOf('no archive')))).rejects.toThrow('is not an image archive');
    expect(await openFiles()).toEqual([]);
  });
});
