import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type Host, type Milliseconds, systemProcesses, virtualHost } from '@orrery/runtime';
import { writeTar } from '@orrery/runtime/tar';
import { storeArchive } from '../image-build/image-archives.driver.ts';
import { LoadedImages } from '../image-build/loaded-images.driver.ts';
import { otherArchitecture, platformArchive } from '../image-build/platform-archive.fixture.ts';
import { ArchiveSource } from './archive-source.driver.ts';
import { hostArchitecture } from './image-manifest.ts';
import { ImageStore } from './image-store.driver.ts';
import { MockRegistry, recordedBackoff } from './mock-registry.fixture.driver.ts';
import { RegistrySource } from './registry-source.driver.ts';

let folder: string;
let registry: MockRegistry;
let store: ImageStore;
let app: string;
/** The pending timers, by their delay: the tests decide when one expires. */
const timeouts = new Map<Milliseconds, () => void>();

async function startNode(): Promise<void> {
  const base = virtualHost({ seed: 1 });
  const after = (delay: Milliseconds, expire: () => void) => {
    timeouts.set(delay, expire);
    return { cancel: () => void timeouts.delete(delay) };
  };
  const host: Host = { ...base, timers: Object.assign(Object.create(base.timers), { after }) };
  const source = new RegistrySource({ insecureHosts: [registry.host] }, {}, undefined, recordedBackoff([]));
  store = new ImageStore(
    join(folder, 'node'),
    new ArchiveSource(join(folder, 'images')),
    source,
    host,
    systemProcesses,
  );
  await store.start();
}

/** An image without layers, whose user tells which build it is. */
async function load(user: string, reference = app): Promise<void> {
  const documents = {
    'config.json': { config: { User: user }, rootfs: { type: 'layers', diff_ids: [] } },
    'manifest.json': [{ Config: 'config.json', RepoTags: [reference], Layers: [] }],
  };
  const archive = writeTar(
    Object.entries(documents).map(([path, json]) => ({
      path,
      type: 'file',
      content: Buffer.from(JSON.stringify(json)),
    })),
  );
  await storeArchive(archive, reference, join(folder, 'images'));
}

/** The build that a pull brings, and why it is a loaded one. */
async function pull(): Promise<[string | undefined, string | undefined]> {
  const { id } = await store.pull({ reference: app, credentials: undefined, podAnnotations: {} });
  const image = await store.find(id);
  return [image?.user, image?.fallbacks?.[app]];
}

const present = async (reference = app) => (await store.find(reference))?.user;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'orrery-test-loaded-'));
  registry = await new MockRegistry().start();
  app = `${registry.host}/app:v1`;
  await startNode();
  await load('loaded');
});
afterEach(async () => {
  registry.close();
  await rm(folder, { recursive: true });
});

describe('a loaded image', () => {
  it('is present at the first look, without a request to its registry', async () => {
    expect([await present(), registry.requests]).toEqual(['loaded', []]);
  });

  it("gives way to the registry's in a pull, also after a restart, until it is loaded again", async () => {
    registry.addImage('v1', [], { User: 'pushed' });
    expect(await pull()).toEqual(['pushed', undefined]);
    await startNode();
    expect(await present()).toBe('pushed');
    await load('loaded');
    expect(await present()).toBe('loaded');
  });

  it.each([
    [404, 'does not have it'],
    [401, 'pull access denied'],
    [503, '503 Service Unavailable'],
  ])('is what a pull takes after the status %s, with the reason', async (status, reason) => {
    registry.intercept = (_, response) => response.writeHead(status).end();
    expect(await pull()).toEqual(['loaded', expect.stringContaining(reason)]);
  });

  it('is what a pull takes where nothing listens', async () => {
    registry.close();
    expect(await pull()).toEqual(['loaded', expect.stringContaining('ECONNREFUSED')]);
  });

  it('waits 3 s for a silent registry and then 300 ms, until that responds again', async () => {
    const events = new EventTarget();
    const pullUntil = async (timeout: Milliseconds) => {
      const [result] = [pull(), await once(events, 'request')];
      timeouts.get(timeout)?.();
      return result;
    };
    registry.intercept = () => events.dispatchEvent(new Event('request'));
    expect(await pullUntil(3_000)).toEqual(['loaded', expect.stringContaining('within 3s')]);
    expect(await pullUntil(300)).toEqual(['loaded', expect.stringContaining('within 300ms')]);
    registry.intercept = () => false;
    registry.addImage('v1', [], { User: 'pushed' });
    expect(await pull()).toEqual(['pushed', undefined]);
    registry.intercept = () => events.dispatchEvent(new Event('request'));
    expect(await pullUntil(3_000)).toEqual(['loaded', expect.stringContaining('within 3s')]);
  });

  it('outlasts garbage collection', async () => {
    await store.remove((await store.find(app))?.id ?? '');
    expect([await store.list(), await present()]).toEqual([[], 'loaded']);
  });

  it.each([
    ['at once', () => store.remove(app, 'untag')],
    ['at its next start', startNode],
  ])('that is removed leaves a node %s with its earlier builds, but not under other names', async (_, follow) => {
    await present();
    await load('second');
    await load('second', 'other:1');
    expect([await present(), await present('other:1')]).toEqual(['second', 'second']);
    await new LoadedImages(join(folder, 'images')).remove(app);
    await follow();
    expect((await store.list()).map(({ repoTags }) => repoTags)).toEqual([['docker.io/library/other:1']]);
  });
});

it.each([
  ['only another', { held: [otherArchitecture] }, otherArchitecture],
  ["another, and only names this host's", { held: [otherArchitecture], absent: [hostArchitecture] }, otherArchitecture],
  ["another and this host's", { held: [otherArchitecture, hostArchitecture] }, hostArchitecture],
])('unpacks a loaded index with an attestation that has %s architecture', async (_, platforms, chosen) => {
  await storeArchive(platformArchive(app, platforms), app, join(folder, 'images'));
  expect(await present()).toBe(chosen);
});
