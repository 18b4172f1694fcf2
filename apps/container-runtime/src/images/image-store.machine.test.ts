import { mkdtemp, readdir, readFile, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { systemProcesses, virtualHost } from '@orrery/runtime';
import { writeTar } from '@orrery/runtime/tar';
import { ArchiveSource } from './archive-source.driver.ts';
import { ImageStore } from './image-store.driver.ts';
import { MockRegistry } from './mock-registry.fixture.driver.ts';
import { RegistrySource } from './registry-source.driver.ts';

it('pulls and unpacks layers in order, and downloads only the new ones of the next image', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'orrery-test-pull-'));
  const registry = await new MockRegistry().start();
  try {
    const texts = ['a', 'b', 'a', 'c', 'd'];
    const tars = texts.map((text) => writeTar([{ path: 'file', type: 'file', content: Buffer.from(text) }]));
    registry.addImage('old', tars.slice(0, 4));
    registry.addImage('new', tars);
    const archives = new ArchiveSource(join(folder, 'archives'));
    const store = new ImageStore(
      folder,
      archives,
      new RegistrySource({}, {}),
      virtualHost({ seed: 1 }),
      systemProcesses,
    );
    await store.start();
    const pull = (tag: string) =>
      store.pull({ reference: `${registry.host}/app:${tag}`, credentials: undefined, podAnnotations: {} });
    await pull('old');
    registry.requests.length = 0;
    const { layers } = await store.unpacked((await pull('new')).id, 'container');
    expect(await Promise.all(layers.map((layer) => readFile(join(layer, 'file'), 'utf8')))).toEqual(texts);
    expect(registry.requests.filter((request) => request.includes('layer'))).toEqual(['GET blobs/layer-4']);
  } finally {
    registry.close();
    await rm(folder, { recursive: true });
  }
}, 120_000);

it('unpacks a layer once for all nodes, and deletes it when no node or container has it', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'orrery-test-pull-'));
  const registry = await new MockRegistry().start();
  try {
    registry.addImage(
      'v1',
      ['a', 'b'].map((path) => writeTar([{ path, type: 'file', content: Buffer.from(path) }])),
    );
    const [reference, shared] = [`${registry.host}/app:v1`, join(folder, 'shared')];
    const node = async (name: string) => {
      const [archives, source] = [new ArchiveSource(join(folder, 'archives')), new RegistrySource({}, {})];
      const store = new ImageStore(
        join(folder, name),
        archives,
        source,
        virtualHost({ seed: 1 }),
        systemProcesses,
        shared,
      );
      await store.start();
      await store.pull({ reference, credentials: undefined, podAnnotations: {} });
      const { layers } = await store.unpacked(reference, 'container');
      return { store, layers, real: await Promise.all(layers.map((layer) => realpath(layer))) };
    };
    const [one, two] = await Promise.all([node('one'), node('two')]);
    expect(two.real).toEqual(one.real);
    for (const { store } of [one, two]) await store.remove(reference);
    await one.store.release('container');
    expect(await readFile(join(two.layers[1] ?? '', 'b'), 'utf8')).toBe('b');
    await two.store.release('container');
    expect((await readdir(shared)).sort()).toEqual(['locks', 'users']);
  } finally {
    registry.close();
    await rm(folder, { recursive: true });
  }
}, 120_000);
