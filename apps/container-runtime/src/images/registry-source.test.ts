import { createHash } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { parseImageReference } from '@orrery/cri';
import type { FoundImage } from './image-source.ts';
import { MockRegistry, recordedBackoff } from './mock-registry.fixture.driver.ts';
import { RegistrySource } from './registry-source.driver.ts';

const noBackoff = recordedBackoff([]);

describe('a registry', () => {
  let server: Server;
  let host: string;
  let token = 'granted';
  let last: { url: string; authorization: string | undefined };
  const manifest = JSON.stringify({ schemaVersion: 2, config: {}, layers: [] });
  const digest = `sha256:${createHash('sha256').update(manifest).digest('hex')}`;

  beforeEach(async () => {
    server = createServer(({ url = '', headers }, response) => {
      last = { url, authorization: headers.authorization };
      if (url.endsWith('/blobs/stalls')) response.writeHead(200).write('half');
      else if (url.endsWith('/blobs/breaks')) response.writeHead(200).write('half', () => response.destroy());
      else if (url.endsWith('/blobs/moved'))
        response.writeHead(307, { location: `http://${host.replace('127.0.0.1', 'localhost')}/blobs/here` }).end();
      else if (url.startsWith('/token')) {
        const good = headers.authorization === `Basic ${Buffer.from('me:secret').toString('base64')}`;
        response.writeHead(good ? 200 : 401).end(JSON.stringify({ token }));
      } else if (url.startsWith('/v2/private/') && headers.authorization !== `Bearer ${token}`) {
        response.writeHead(401, { 'www-authenticate': `Bearer realm="http://${host}/token",service="test"` }).end();
      } else if (/^\/v2\/(private|public)\/app\/manifests\/(1|sha256:)/.test(url))
        response.writeHead(200).end(manifest);
      else if (url.includes('/blobs/')) response.writeHead(200).end('a blob');
      else response.writeHead(404).end();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  afterEach(() => {
    server.closeAllConnections();
    server.close();
  });
  const find = (name: string, credentials?: { kind: 'basic'; username: string; password: string }) =>
    new RegistrySource({}, {}, undefined, noBackoff).find(parseImageReference(`${host}/${name}`), credentials);

  it('gives a manifest and its blobs', async () => {
    const found = await find('public/app:1');
    expect(found).toMatchObject({ digest, fromRegistry: true });
    const chunks: Uint8Array[] = [];
    for await (const chunk of found?.blob(digest) ?? []) chunks.push(chunk);
    expect(Buffer.concat(chunks).toString()).toBe('a blob');
  });

  it('asks for a token with the credentials of the pull', async () => {
    expect(await find('private/app:1', { kind: 'basic', username: 'me', password: 'secret' })).toMatchObject({
      digest,
    });
    await expect(find('private/app:1')).rejects.toThrow('failed to authorize');
  });

  const blobText = (found: FoundImage | undefined, name: string) => text((found as FoundImage).blob(name));

  it('is asked for a new token when one has run out, which no other host gets to see', async () => {
    const found = await find('private/app:1', { kind: 'basic', username: 'me', password: 'secret' });
    token = 'renewed';
    expect(await blobText(found, digest)).toBe('a blob');
    expect(await blobText(found, 'moved')).toBe('a blob');
    expect(last).toEqual({ url: '/blobs/here', authorization: undefined });
  });

  it('takes the access_token beside an empty token', async () => {
    const registry = await new MockRegistry().start();
    registry.addImage('1');
    registry.intercept = ({ url, headers }, response) => {
      if (url?.startsWith('/token')) return response.end('{"token": "", "access_token": "good"}');
      const challenge = { 'www-authenticate': `Bearer realm="http://${registry.host}/token"` };
      return headers.authorization !== 'Bearer good' && response.writeHead(401, challenge).end();
    };
    const found = new RegistrySource({}, {}).find(parseImageReference(`${registry.host}/app:1`), undefined);
    expect(await found.finally(() => registry.close())).toMatchObject({ fromRegistry: true });
  });

  it("gives the layer that its mirror lacks, and a foreign layer's URL gets no credentials", async () => {
    const mirror = await new MockRegistry().start();
    try {
      mirror.addImage('1');
      const source = new RegistrySource({ mirrors: { [host]: [`http://${mirror.host}`] } }, {}, undefined, noBackoff);
      const credentials = { kind: 'basic', username: 'me', password: 'secret' } as const;
      const found = (await source.find(parseImageReference(`${host}/private/app:1`), credentials)) as FoundImage;
      expect(await blobText(found, digest)).toBe('a blob');
      expect(mirror.requests).toEqual(['HEAD manifests/1', `GET blobs/${digest}`]);
      const urls = ['ftp://elsewhere', `http://${host}/missing`, `http://${host}/blobs/foreign`];
      expect(await text(found.blob(digest, undefined, urls))).toBe('a blob');
      expect(last).toEqual({ url: '/blobs/foreign', authorization: undefined });
    } finally {
      mirror.close();
    }
  });

  it('fails a pull when it stops halfway', async () => {
    await expect(blobText(await find('public/app:1'), 'breaks')).rejects.toThrow('failed to copy breaks: aborted');
    const impatient = new RegistrySource({ silenceMaxMs: 100, insecureHosts: [host] }, {}, undefined, noBackoff).find(
      parseImageReference(`${host}/public/app:1`),
      undefined,
    );
    await expect(impatient.then((found) => blobText(found, 'stalls'))).rejects.toThrow('no progress in 0.1s');
  });

  it('is reached through its mirror, or the proxy that the environment names', async () => {
    const reference = parseImageReference('registry.invalid/public/app:1');
    await new RegistrySource({ mirrors: { 'registry.invalid': [`http://${host}`] } }, {}).find(reference, undefined);
    expect(last.url).toBe('/v2/public/app/manifests/1?ns=registry.invalid');
    await new RegistrySource({ insecureHosts: ['registry.invalid'] }, { HTTP_PROXY: `http://${host}` }).find(
      reference,
      undefined,
    );
    expect(last.url).toBe('http://registry.invalid/v2/public/app/manifests/1');
  });

  it('says so when there is no such image, and when the content is not what was asked for', async () => {
    expect(await find('public/app:none')).toBeUndefined();
    await expect(find(`public/app@sha256:${'0'.repeat(64)}`)).rejects.toThrow('instead');
  });

  it('names the reference and the cause when nobody answers', async () => {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
    await expect(find('public/app:1')).rejects.toThrow(
      /failed to resolve reference ".*\/public\/app:1": failed to do request: .*ECONNREFUSED/,
    );
  });
});
