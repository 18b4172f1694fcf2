import { once } from 'node:events';
import net, { type LookupFunction } from 'node:net';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { HttpConnections, type OutgoingOptions } from '@orrery/runtime/http';
import { LoopbackServers } from './loopback-servers.ts';

let servers: LoopbackServers;
beforeEach(async () => {
  servers = await LoopbackServers.create();
});
afterEach(() => servers.close());

const connectionsIn = (environment: NodeJS.ProcessEnv) =>
  servers.using(new HttpConnections({ environment, keepAlive: true }));

async function get(connections: HttpConnections, url: string, options: OutgoingOptions = {}): Promise<string> {
  const [response] = await once(connections.request(new URL(url), options).end(), 'response');
  return `${response.statusCode} ${await text(response)}`;
}

describe.each(['http', 'https', 'socks5'] as const)('through a %s proxy', (scheme) => {
  const through = async (login = '') => {
    const proxy = await servers.proxy(scheme);
    const url = proxy.url.replace('//', `//${login}`);
    const environment = { HTTPS_PROXY: url, HTTP_PROXY: url, SSL_CERT_FILE: servers.file('ca.pem', servers.ca) };
    return { connections: connectionsIn(environment), requests: proxy.requests };
  };
  const tunnel = scheme === 'socks5' ? 'SOCKS' : 'CONNECT';

  it('HTTPS requests share one tunnel, and only the proxy sees its login', async () => {
    const { port, seen } = await servers.recording(['api.test']);
    const { connections, requests } = await through('me:p%40ss@');
    for (const path of ['a', 'b']) expect(await get(connections, `https://api.test:${port}/${path}`)).toBe('200 {}');
    expect(requests).toEqual([`${tunnel} api.test:${port} as me:p@ss`]);
    expect(seen.map(({ url, headers }) => [url, headers.host, headers['proxy-authorization']])).toEqual([
      ['/a', [`api.test:${port}`], undefined],
      ['/b', [`api.test:${port}`], undefined],
    ]);
  });

  it("the server's certificate is verified", async () => {
    const { port } = await servers.recording(['other.test']);
    await expect(get((await through()).connections, `https://api.test:${port}`)).rejects.toThrow('does not match');
  });

  it('a plain HTTP request arrives', async () => {
    const { port, seen } = await servers.recording();
    const { connections, requests } = await through();
    expect(await get(connections, `http://api.test:${port}/a?b`)).toBe('200 {}');
    expect(requests).toEqual([scheme === 'socks5' ? `SOCKS api.test:${port}` : `GET http://api.test:${port}/a?b`]);
    expect(seen).toMatchObject([{ url: '/a?b', headers: { host: [`api.test:${port}`] } }]);
  });

  it('loopback is reached directly', async () => {
    const { port } = await servers.recording(['localhost']);
    const { connections, requests } = await through();
    expect(await get(connections, `https://localhost:${port}`)).toBe('200 {}');
    expect(requests).toEqual([]);
  });
});

describe('a proxy that fails', () => {
  it('is named with its response, and without its password', async () => {
    const { url } = await servers.proxy('http', 'me:right');
    await expect(
      get(connectionsIn({ HTTPS_PROXY: url.replace('//', '//me:wrong@') }), 'https://api.test'),
    ).rejects.toHaveProperty('message', `proxy ${url}: CONNECT api.test:443: 407 Proxy Authentication Required`);
  });

  it.each(['http', 'socks5'])('by silence (%s) does not hold a canceled request or a closed client', async (scheme) => {
    const silent = net.createServer();
    const connections = connectionsIn({ HTTPS_PROXY: `${scheme}://127.0.0.1:${await servers.listen(silent)}` });
    const canceled = new AbortController();
    for (const end of [() => canceled.abort(), () => connections.close()]) {
      const response = get(connections, 'https://api.test', canceled.signal.aborted ? {} : { signal: canceled.signal });
      await once((await once(silent, 'connection'))[0], 'data');
      end();
      await expect(response).rejects.toThrow(/abort|proxy/);
    }
  });
});

describe("a company's CA", () => {
  const serverUrl = async () => `https://127.0.0.1:${(await servers.recording(['127.0.0.1'])).port}`;

  it('is not trusted by default', async () => {
    await expect(get(connectionsIn({}), await serverUrl())).rejects.toThrow(/certificate/);
  });

  it.each(['SSL_CERT_FILE', 'SSL_CERT_DIR', 'NODE_EXTRA_CA_CERTS'])(
    'is trusted by %s, beside a broken one',
    async (name) => {
      const file = servers.file(
        'any-name',
        `-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n${servers.ca}`,
      );
      const value = name === 'SSL_CERT_DIR' ? [join(servers.folder, 'missing'), servers.folder].join(delimiter) : file;
      expect(await get(connectionsIn({ [name]: value }), await serverUrl())).toBe('200 {}');
    },
  );

  it('is trusted for a request with a client certificate', async () => {
    const { port, seen } = await servers.recording(['127.0.0.1']);
    const { certificate: cert, key } = await servers.authority.issue({ commonName: 'me' });
    await get(connectionsIn({ SSL_CERT_FILE: servers.file('ca.pem', servers.ca) }), `https://127.0.0.1:${port}`, {
      cert,
      key,
    });
    expect(seen).toMatchObject([{ client: 'me' }]);
  });

  it('does not count for a request that names its own CA', async () => {
    const connections = connectionsIn({ SSL_CERT_FILE: servers.file('ca.pem', servers.ca) });
    const other = servers.using(await LoopbackServers.create());
    await expect(get(connections, await serverUrl(), { ca: other.ca })).rejects.toThrow(/certificate/);
  });
});

it('does not give up the first address of a name after half a second', async () => {
  const { port } = await servers.recording();
  const addresses = [
    { address: '127.0.0.1', family: 4 },
    { address: '::1', family: 6 },
  ];
  // The event loop stands still, so Node learns late of the connection: as if the server were far away.
  const lookup: LookupFunction = (_name, _options, found) =>
    setImmediate(() => {
      found(null, addresses);
      process.nextTick(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600));
    });
  const request = connectionsIn({})
    .request(new URL(`http://far.test:${port}`), { lookup })
    .end();
  request.on('socket', (socket) => socket.on('connectionAttemptTimeout', () => socket.destroy(new Error('given up'))));
  expect((await once(request, 'response'))[0].statusCode).toBe(200);
});
