import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { parseImageReference } from '@orrery/cri';
import { type Milliseconds, systemProcesses, virtualHost } from '@orrery/runtime';
import type { RegistriesConfig } from '../container-runtime.config.ts';
import type { RegistryCredentials } from '../cri-service/images.ts';
import { ArchiveSource } from './archive-source.driver.ts';
import { BlobStore } from './blob-store.driver.ts';
import { ImageDownload } from './image-download.ts';
import type { FoundImage } from './image-source.ts';
import { ImageStore } from './image-store.driver.ts';
import { type Interceptor, MockRegistry, recordedBackoff } from './mock-registry.fixture.driver.ts';
import { RegistrySource } from './registry-source.driver.ts';

const host = virtualHost({ seed: 1 });
const registries: MockRegistry[] = [];
const firstPull = ['HEAD manifests/v1', 'GET manifests/v1', 'GET manifests/v1-manifest', 'GET blobs/v1-config'];
let folder: string;
let registry: MockRegistry;
let delays: Milliseconds[];

async function registryWithImage(tls?: { cert: string; key: string }): Promise<MockRegistry> {
  const started = await new MockRegistry(tls).start();
  registries.push(started);
  started.addImage('v1');
  return started;
}

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'orrery-test-pull-'));
  registry = await registryWithImage();
  delays = [];
});
afterEach(async () => {
  for (const one of registries.splice(0)) one.close();
  await rm(folder, { recursive: true });
});

function sourceWith(config: RegistriesConfig = {}, environment: NodeJS.ProcessEnv = {}): RegistrySource {
  return new RegistrySource(config, environment, undefined, recordedBackoff(delays));
}

/** Each with a store of its own on the same folder, as after a restart. */
async function pull(from = registry, source = sourceWith(), credentials?: RegistryCredentials) {
  const store = new ImageStore(folder, new ArchiveSource(join(folder, 'archives')), source, host, systemProcesses);
  await store.start();
  return store.pull({ reference: `${from.host}/app:v1`, credentials, podAnnotations: {} });
}

function times(count: number, interceptor: Interceptor): Interceptor {
  let left = count;
  return (request, response) => left-- > 0 && interceptor(request, response);
}

describe('a pull', () => {
  it('of a stored image costs one HEAD, until its tag moves', async () => {
    const { id } = await pull();
    expect(registry.requests.splice(0)).toEqual(firstPull);
    expect(await pull()).toMatchObject({ id });
    expect(registry.requests.splice(0)).toEqual(['HEAD manifests/v1']);
    registry.addImage('v1');
    expect((await pull()).id).not.toBe(id);
    expect(registry.requests).toEqual(firstPull);
  });

  it.each([405, 200])('gets the manifest once where HEAD has the status %s and no digest', async (status) => {
    registry.intercept = ({ method }, response) => method === 'HEAD' && response.writeHead(status).end();
    await pull();
    expect(registry.requests).toEqual(firstPull);
  });

  it('refuses a manifest that does not have the digest that HEAD has told', async () => {
    registry.intercept = ({ method }, response) => method === 'GET' && response.end('{}');
    await expect(pull()).rejects.toThrow('unexpected commit digest');
  });

  it.each([408, 429, 500, 502, 503, 504])('retries after %s, with growing backoff', async (status) => {
    registry.intercept = times(4, (_, response) => response.writeHead(status).end());
    await pull();
    expect(registry.requests).toEqual([...Array(4).fill('HEAD manifests/v1'), ...firstPull]);
    const limits = [200, 400, 800, 1_600];
    expect(delays.map((delay) => limits.find((limit) => delay >= limit / 2 && delay < limit))).toEqual(limits);
  });

  it('retries after a broken connection, and waits as long as Retry-After says', async () => {
    const failures: Interceptor[] = [
      ({ socket }) => socket.destroy(),
      (_, response) => response.writeHead(429, { 'retry-after': '3' }).end(),
    ];
    registry.intercept = (request, response) => failures.shift()?.(request, response);
    await pull();
    expect(delays).toEqual([expect.any(Number), 3_000]);
  });

  it.each([
    [429, {}, 5, '429 Too Many Requests'],
    [429, { 'retry-after': '3600' }, 1, '429 Too Many Requests'],
    [403, {}, 1, 'authorization failed: 403 Forbidden'],
  ])(
    "that keeps getting %s %j fails after %s HEADs, with the registry's message",
    async (status, headers, heads, text) => {
      const errors = [{ code: 'REFUSED', message: 'You have reached\nyour limit.' }];
      registry.intercept = (_, response) => response.writeHead(status, headers).end(JSON.stringify({ errors }));
      await expect(pull()).rejects.toThrow(`${text} - Server message: refused: You have reached your limit.`);
      expect(registry.requests).toEqual([...Array(heads).fill('HEAD manifests/v1'), 'GET manifests/v1']);
    },
  );

  it.each(['<html>', 'null', '{"errors": 7}', '{"errors": [null]}'])(
    'names the status where the body is %s',
    async (body) => {
      registry.intercept = (_, response) => response.writeHead(400).end(body);
      await expect(pull()).rejects.toThrow(/400 Bad Request$/);
    },
  );

  it("follows a redirect to another registry with that one's token, and without its own login", async () => {
    const moved = await registryWithImage();
    const seen = new Set<string | undefined>();
    registry.intercept = ({ url, headers }, response) =>
      headers.authorization === `Basic ${btoa('me:secret')}`
        ? response.writeHead(307, { location: `http://${moved.host}${url}` }).end()
        : response.writeHead(401, { 'www-authenticate': 'Basic' }).end();
    moved.intercept = ({ url, headers }, response) => {
      seen.add(headers.authorization);
      if (url?.startsWith('/token')) return response.end('{"token": "public"}');
      const challenge = { 'www-authenticate': `Bearer realm="http://${moved.host}/token"` };
      return headers.authorization !== 'Bearer public' && response.writeHead(401, challenge).end();
    };
    await pull(registry, sourceWith(), { kind: 'basic', username: 'me', password: 'secret' });
    expect(moved.requests).toEqual(['HEAD manifests/v1', ...firstPull]);
    expect([...seen]).toEqual([undefined, 'Bearer public']);
  });

  it('goes on to the registry when the token service of its mirror fails', async () => {
    const mirror = await registryWithImage();
    const challenge = { 'www-authenticate': `Bearer realm="http://${mirror.host}/token"` };
    mirror.intercept = ({ url, socket }, response) =>
      url?.startsWith('/token') ? socket.destroy() : response.writeHead(401, challenge).end();
    await pull(registry, sourceWith({ mirrors: { [registry.host]: [`http://${mirror.host}`] } }));
    expect(registry.requests).toEqual(firstPull);
  });
});

describe('a registry with TLS', () => {
  let secure: MockRegistry;
  let ca: string;
  beforeEach(async () => {
    const authority = await CertificateAuthority.create('company');
    const { certificate: cert, key } = await authority.issue({ commonName: 'registry', names: ['127.0.0.1'] });
    secure = await registryWithImage({ cert, key });
    ca = join(folder, 'ca.pem');
    await writeFile(ca, authority.keyPair.certificate);
  });

  it('on loopback may have any certificate', async () => {
    await pull(secure);
    expect(secure.requests).toEqual(firstPull);
  });

  it("as a mirror needs one of the system's CAs", async () => {
    const config = { mirrors: { [registry.host]: [`https://${secure.host}`] } };
    registry.intercept = (_, response) => response.writeHead(404).end();
    await expect(pull(registry, sourceWith(config))).rejects.toThrow(
      /certificate.* name its file in NODE_EXTRA_CA_CERTS/,
    );
    await pull(registry, sourceWith(config, { SSL_CERT_FILE: ca }));
    expect(secure.requests).toEqual(firstPull);
  });
});

describe('layers', () => {
  const bytes = Buffer.from(Array.from({ length: 300_000 }, (_, at) => at % 251));
  let blobs: BlobStore;
  let download: ImageDownload;
  beforeEach(async () => {
    blobs = new BlobStore(folder, host.ids);
    await blobs.start();
    const found = await sourceWith().find(parseImageReference(`${registry.host}/app:v1`), undefined);
    download = new ImageDownload(found as FoundImage, blobs);
    registry.requests.length = 0;
  });

  /** Sends `count` bytes from where it is asked to, and closes the connection. */
  const breakingAfter =
    (count: number): Interceptor =>
    ({ headers, socket }, response) => {
      const start = Number(/\d+/.exec(headers.range ?? '0'));
      const range = { 'content-range': `bytes ${start}-${bytes.length - 1}/${bytes.length}` };
      response.writeHead(206, { ...range, 'content-length': bytes.length - start }).flushHeaders();
      return socket.end(bytes.subarray(start, start + count));
    };
  const arrives = async () => {
    const layer = registry.add('big', bytes);
    await download.blob(layer);
    expect((await readFile(blobs.pathOf(layer.digest))).equals(bytes)).toBe(true);
  };

  it('are resumed for as long as each connection brings something', async () => {
    registry.intercept = breakingAfter(40_000);
    await arrives();
    const ranges = [1, 2, 3, 4, 5, 6, 7].map((step) => `GET blobs/big bytes=${step * 40_000}-`);
    expect(registry.requests).toEqual(['GET blobs/big', ...ranges]);
  });

  it('arrive from a server that ignores Range', async () => {
    const first = times(1, breakingAfter(100_000));
    registry.intercept = (request, response) => first(request, response) || response.end(bytes);
    await arrives();
  });

  it('are resumed when a response without a length ends early', async () => {
    registry.intercept = times(1, (_, response) => response.end(bytes.subarray(0, 5)));
    await arrives();
    expect(registry.requests).toEqual(['GET blobs/big', 'GET blobs/big bytes=5-']);
  });

  it('fail after three connections without progress', async () => {
    registry.intercept = breakingAfter(0);
    await expect(arrives()).rejects.toThrow(/failed to copy sha256:\w+: aborted/);
    expect(registry.requests).toHaveLength(3);
  });

  it('fail at once when they are longer than the manifest says', async () => {
    await expect(download.blob({ ...registry.add('big', bytes), size: 10 })).rejects.toThrow(
      'longer than the 10 bytes',
    );
    expect(registry.requests).toHaveLength(1);
  });

  it('are downloaded three at a time and each once, and unpacked in order while later ones are under way', async () => {
    const layers = ['a', 'b', 'c', 'a', 'd'].map((name) => ({ ...registry.add(name, Buffer.from(name)), name }));
    const held = new Map<string | undefined, ServerResponse>();
    const events = new EventTarget();
    const unpacked: string[] = [];
    const until = async (condition: () => boolean) => {
      while (!condition()) await once(events, 'change');
    };
    registry.intercept = (_, response) => {
      held.set(registry.requests.at(-1)?.at(-1), response);
      return events.dispatchEvent(new Event('change'));
    };
    const done = download.layers(layers, async ({ name, digest }) => {
      unpacked.push(`${name}=${await readFile(blobs.pathOf(digest))}`);
      events.dispatchEvent(new Event('change'));
    });
    await until(() => held.size >= 3);
    expect([...held.keys()].sort()).toEqual(['a', 'b', 'c']);
    held.get('c')?.end('c');
    await until(() => held.has('d'));
    expect(unpacked).toEqual([]);
    for (const name of ['a', 'b']) held.get(name)?.end(name);
    await until(() => unpacked.length === 4);
    held.get('d')?.end('d');
    await done;
    expect(unpacked).toEqual(['a=a', 'b=b', 'c=c', 'a=a', 'd=d']);
    expect(registry.requests).toHaveLength(4);
  });

  it('above a missing one are not unpacked', async () => {
    const [a, b] = [registry.add('a', Buffer.from('a')), registry.add('b', Buffer.from('b'))];
    const unpacked: string[] = [];
    const layers = [a, { ...a, digest: `sha256:${'0'.repeat(64)}` }, b];
    await expect(download.layers(layers, async ({ digest }) => void unpacked.push(digest))).rejects.toThrow(
      '404 Not Found',
    );
    expect(unpacked).toEqual([a.digest]);
  });
});
