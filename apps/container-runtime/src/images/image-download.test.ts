import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { parseImageReference } from '@orrery/cri';
import { MemoryLogger, systemIds } from '@orrery/runtime';
import { BlobStore } from './blob-store.driver.ts';
import { CachedSource } from './cached-source.driver.ts';
import { ImageDownload } from './image-download.ts';
import type { FoundImage } from './image-source.ts';
import { MockRegistry } from './mock-registry.fixture.driver.ts';
import { RegistrySource } from './registry-source.driver.ts';

let registry: MockRegistry;
let folder: string;
let cache: string;
beforeEach(async () => {
  registry = await new MockRegistry().start();
  registry.addImage('1', [Buffer.alloc(5000)]);
  folder = mkdtempSync(join(tmpdir(), 'orrery-download-'));
  cache = join(folder, 'cache');
});
afterEach(() => {
  registry.close();
  rmSync(folder, { recursive: true });
});

/** For a new node. Returns the names of what the registry has sent. */
async function download(tag = '1', cacheBytesMax?: number): Promise<string[]> {
  const source = new CachedSource(new RegistrySource({}, {}), cache, new MemoryLogger(), cacheBytesMax);
  const blobs = new BlobStore(mkdtempSync(join(folder, 'node-')), systemIds);
  await blobs.start();
  const found = await source.find(parseImageReference(`${registry.host}/app:${tag}`), undefined);
  const image = new ImageDownload(found as FoundImage, blobs);
  for (const layer of (await image.manifest()).document.layers) await image.blob(layer);
  return registry.requests.splice(0).flatMap((request) => /^GET \w+\/(.*)/.exec(request)?.[1] ?? []);
}
const everything = ['1', '1-manifest', 'layer-0'];

it('downloads an image once, and again if the cache was damaged', async () => {
  expect([await download(), await download()]).toEqual([everything, []]);
  for (const name of readdirSync(cache)) writeFileSync(join(cache, name), 'cut');
  expect([await download(), await download()]).toEqual([everything, []]);
});

it('pulls although the cache cannot be written', async () => {
  writeFileSync(cache, '');
  expect(await download()).toEqual(everything);
});

it("keeps no more than the cache's limit", async () => {
  await download('1', 4000);
  expect(await download()).toContain('layer-0');
});

it('serves nothing from the cache that the registry now denies', async () => {
  await download();
  registry.intercept = (_, response) => response.writeHead(403).end();
  await expect(download()).rejects.toThrow('pull access denied');
});

it('follows a nested index to the variant that every CPU runs', async () => {
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
  const manifests = ['v4', undefined].map((variant) => ({
    ...registry.add(variant ?? 'baseline', { layers: [], variant }),
    platform: { os: 'linux', architecture, variant },
  }));
  registry.add('outer', { manifests: [registry.add('inner', { manifests })] });
  expect(await download('outer')).toEqual(['outer', 'inner', 'baseline']);
});

it('logs in by a Bearer challenge that follows another', async () => {
  const challenge = `Basic realm="a, Bearer b", Bearer Realm="http://${registry.host}/token", service=hub`;
  registry.intercept = ({ url, headers }, response) => {
    if (url?.startsWith('/token?service=hub&')) return response.end('{"token": "granted"}');
    return (
      headers.authorization !== 'Bearer granted' && response.writeHead(401, { 'www-authenticate': challenge }).end()
    );
  };
  expect(await download()).toEqual(everything);
});
