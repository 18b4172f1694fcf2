import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import net from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import tls from 'node:tls';
import { afterEach, describe, expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import type { Certificate, Route } from '../routing/route.ts';
import { BackendConnections } from './backend-connections.driver.ts';
import { Outliers } from './outliers.ts';
import { ProxyMetrics } from './proxy-metrics.ts';
import { ProxyPort } from './proxy-port.driver.ts';

const loopback = '127.0.0.1';
const time = new VirtualTime();
const host = virtualHost({ time, seed: 1 });
const opened: { close(): unknown }[] = [];
const routes: Route[] = [
  {
    hostname: '',
    match: { type: 'Any', path: '' },
    timeout: 60_000,
    backends: [{ weight: 1, service: { namespace: 'a', name: 'b', port: 80 } }],
  },
];
const grpc = { ':method': 'POST', 'content-type': 'application/grpc' };
let registry = new MetricsRegistry();

afterEach(() => {
  registry = new MetricsRegistry();
  for (const one of opened.splice(0)) one.close();
});

async function listening(server: net.Server): Promise<number> {
  opened.push(server);
  await once(server.listen(0, loopback), 'listening');
  return (server.address() as net.AddressInfo).port;
}

const serving = (listener: http.RequestListener) => listening(http.createServer(listener));
const echo = () => serving(async (request, response) => response.end(`${request.method} ${await text(request)}`));

/** By default, each request tries `ports` from the first on. */
async function proxyTo(
  ports: number[],
  scheme: 'http' | 'https' = 'http',
  outliers?: Outliers,
  turn = () => 0,
): Promise<ProxyPort> {
  const connections = new BackendConnections(host.timers);
  const of = () => ({ endpoints: ports.map((port) => ({ host: loopback, port })), speaksHttp2: false, turn: turn() });
  const proxy = new ProxyPort(
    { scheme, port: 80 },
    { host, outliers, connections, pools: { of }, metrics: new ProxyMetrics(registry, host.clock) },
  );
  opened.push(proxy, connections);
  proxy.route([{ port: 80, hostname: '', routes }]);
  await proxy.listen(loopback);
  return proxy;
}

async function overHttp1({ boundPort: port }: ProxyPort, method = 'GET', body?: string): Promise<string> {
  const headers = body ? { 'transfer-encoding': 'chunked' } : {};
  const [response] = await once(http.request({ host: loopback, port, method, headers }).end(body), 'response');
  return `${response.statusCode} ${await text(response)}`;
}

function streamTo(proxy: ProxyPort, headers: http2.OutgoingHttpHeaders, endStream = false) {
  const session = http2.connect(`http://${loopback}:${proxy.boundPort}`);
  opened.unshift({ close: () => session.destroy() });
  return session.request(headers, { endStream });
}

async function overHttp2(proxy: ProxyPort, method = 'GET', body?: string): Promise<string> {
  const stream = streamTo(proxy, { ':method': method }, !body).end(body);
  const [headers] = await once(stream, 'response');
  return `${headers[':status']} ${await text(stream)}`;
}

function sending(proxy: ProxyPort, bytes: string): net.Socket {
  const socket = net.connect(proxy.boundPort, loopback);
  socket.write(bytes);
  return socket;
}

/** An endpoint that sends `response` byte for byte, once it has a request's head. */
async function scripted(response: string): Promise<{ port: number; seen: () => string }> {
  let seen = Buffer.alloc(0);
  const server = net.createServer((socket) =>
    socket.on('data', (bytes: Buffer) => {
      seen = Buffer.concat([seen, bytes]);
      if (seen.includes('\r\n\r\n') && socket.writable) socket.end(response);
    }),
  );
  return { port: await listening(server), seen: () => seen.toString() };
}

/** What the endpoint has seen and the client has got, both decoded as UTF-8. */
async function through(head: string, response: string, body = ''): Promise<{ seen: string; got: string }> {
  const { port, seen } = await scripted(response);
  const got = await buffer(sending(await proxyTo([port]), `${head}host: a\r\nconnection: close\r\n\r\n${body}`));
  return { seen: seen(), got: got.toString() };
}

it.each([
  ['GET', 'unreachable', '200 GET ', '200 GET '],
  ['POST', 'unreachable', '200 late', '200 GET '],
  ['GET', 'open', '200 late', '200 first'],
] as const)(
  'a %s to a silent endpoint that is %s gets "%s", and the next request "%s"',
  async (method, state, ...expected) => {
    const silent = http.createServer();
    const proxy = await proxyTo([await listening(silent), await echo()], 'http', new Outliers(host, async () => state));
    const waiting = overHttp1(proxy, method);
    const [, held] = await once(silent, 'request');
    await time.advance('600ms');
    held.end('late');
    silent.on('request', (_, response) => response.end('first'));
    expect([await waiting, await overHttp1(proxy)]).toEqual(expected);
  },
);

describe.each([
  ['HTTP/1.1', overHttp1],
  ['HTTP/2', overHttp2],
])('a request in %s', (_, ask) => {
  it('has its body passed both ways, whatever its method', async () => {
    const proxy = await proxyTo([await echo()]);
    const body = 'x'.repeat(1 << 20);
    for (const method of ['POST', 'GET'])
      expect((await ask(proxy, method, body)) === `200 ${method} ${body}`).toBe(true);
    expect(await ask(proxy, 'HEAD')).toBe('200 ');
  });

  it('goes to the next endpoint, with its body, when one is gone', async () => {
    const gone = net.createServer();
    const proxy = await proxyTo([await listening(gone), await echo()]);
    gone.close();
    expect(await ask(proxy, 'POST', 'order')).toBe('200 POST order');
  });

  it('is sent a second time only where that does no harm', async () => {
    const proxy = await proxyTo([await serving(({ socket }) => socket.destroy()), await echo()]);
    expect(await ask(proxy)).toBe('200 GET ');
    expect(await ask(proxy, 'POST')).toMatch(/^502/);
  });

  it('fails when its answer is cut off', async () => {
    const port = await serving((_, response) => response.write('half', () => response.destroy()));
    await expect(ask(await proxyTo([port]))).rejects.toMatchObject({
      code: ask === overHttp1 ? 'ECONNRESET' : 'ERR_HTTP2_STREAM_ERROR',
    });
  });

  it('is told of no endpoints, of a circle, of an answer that is none, and of a late one', async () => {
    const ports: number[] = [];
    const proxy = await proxyTo(ports);
    expect(await ask(proxy)).toMatch(/^503/);
    ports[0] = proxy.boundPort;
    expect(await ask(proxy)).toMatch(/^508/);
    ports[0] = await serving(({ socket }) => socket.end('HTTP/1.1 099 Odd\r\n\r\n'));
    expect(await ask(proxy)).toMatch(/^502/);
    ports[0] = await serving(() => time.advance('1m'));
    expect(await ask(proxy)).toMatch(/^504/);
  });
});

it('counts requests by Service and status, also those whose client has left', async () => {
  const counted = () =>
    registry
      .text()
      .match(/(?<=^orrery_ingress_requests_total).*/gm)
      ?.sort();
  const proxy = await proxyTo([await echo()]);
  for (const ask of [overHttp1, overHttp2]) for (const method of ['GET', 'HEAD']) await ask(proxy, method);
  await text(sending(proxy, 'GET / HTTP/1.1\r\nhost: a/b\r\nconnection: close\r\n\r\n'));
  const server = http.createServer();
  const client = sending(await proxyTo([await listening(server)]), 'GET / HTTP/1.1\r\nhost: a\r\n\r\n');
  const [, response] = await once(server, 'request');
  client.destroy();
  await once(response, 'close');
  expect(counted()).toEqual([
    '{namespace="",service="",code="400"} 1',
    '{namespace="a",service="b",code="200"} 4',
    '{namespace="a",service="b",code="499"} 1',
  ]);
});

it('keeps the series of the latest 1,000 Services', () => {
  const metrics = new ProxyMetrics(registry, host.clock);
  for (let index = 0; index <= 1_000; index++) metrics.begin({ namespace: 'a', name: `s${index}`, port: 80 })(200);
  expect(registry.text().match(/^orrery_ingress_requests_total/gm)).toHaveLength(1_000);
  expect(registry.text()).not.toContain('"s0"');
});

it('ends the request of a client that has left', async () => {
  const server = http.createServer();
  const client = sending(await proxyTo([await listening(server)]), 'GET / HTTP/1.1\r\nhost: a\r\n\r\n');
  const [, response] = await once(server, 'request');
  client.destroy();
  await once(response, 'close');
});

it.each(['stream', 'connection'])('does not pass an upload as whole whose %s was ended', async (part) => {
  const server = http.createServer();
  const upload = streamTo(await proxyTo([await listening(server)]), { ':method': 'POST' });
  upload.write('half');
  const [request] = await once(server, 'request');
  (part === 'stream' ? upload : upload.session)?.destroy();
  await expect(text(request)).rejects.toThrow('aborted');
});

it.each(['GET', 'POST'])('reads the response to a %s no faster than its client does', async (method) => {
  const part = Buffer.alloc(1 << 20, 'x');
  const stalled = Promise.withResolvers<number>();
  const port = await serving(async (_, response) => {
    for (let sent = 0; sent < 64; sent++) {
      const late = setTimeout(() => stalled.resolve(sent), 200);
      await new Promise((done) => response.write(part, done));
      clearTimeout(late);
    }
    response.end();
    stalled.resolve(64);
  });
  const { boundPort } = await proxyTo([port]);
  const [response] = await once(http.request({ host: loopback, port: boundPort, method }).end(), 'response');
  expect(await stalled.promise).toBeLessThan(64);
  expect((await buffer(response)).length).toBe(64 * part.length);
});

it('keeps its connection to an endpoint for the next request', async () => {
  const proxy = await proxyTo([await serving(({ socket }, response) => response.end(String(socket.remotePort)))]);
  expect(await overHttp1(proxy)).toBe(await overHttp2(proxy));
});

describe('an endpoint that signs in its connection', () => {
  const signingIn = () => {
    const users = new WeakMap<net.Socket, string>();
    return http.createServer(({ socket, headers: { authorization } }, response) => {
      if (authorization) users.set(socket, authorization);
      response.end(users.get(socket) ?? 'nobody');
    });
  };
  const http1Client = ({ boundPort: port }: ProxyPort) => {
    const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
    const ask = async (headers = {}) =>
      text((await once(http.get({ host: loopback, port, agent, headers }), 'response'))[0]);
    return { ask, close: () => agent.destroy() };
  };
  const http2Client = ({ boundPort }: ProxyPort) => {
    const session = http2.connect(`http://${loopback}:${boundPort}`);
    return { ask: (headers = {}) => text(session.request(headers)), close: () => session.destroy() };
  };

  it.each([
    ['NTLM', 'HTTP/1.1', http1Client],
    ['negotiate', 'HTTP/2', http2Client],
  ])('with %s serves only that client of %s as the user, until it leaves', async (scheme, _, clientOf) => {
    const [server, user] = [signingIn(), `${scheme} jane`];
    let turn = 0;
    const proxy = await proxyTo(
      [await listening(server), await listening(signingIn())],
      'http',
      undefined,
      () => turn++,
    );
    const [jane, other] = [clientOf(proxy), clientOf(proxy)];
    opened.unshift(jane, other);
    const [[socket]] = await Promise.all([once(server, 'connection'), jane.ask({ authorization: user })]);
    const seen = [];
    for (const client of [other, other, jane, jane]) seen.push(await client.ask());
    expect(seen).toEqual(['nobody', 'nobody', user, user]);
    jane.close();
    await once(socket, 'close');
  });
});

describe('repeated headers', () => {
  const lines = (name: string) => `${name}: a\r\n${name}: b\r\n`;
  const response = `HTTP/1.1 401 Unauthorized\r\n${lines('www-authenticate')}${lines('etag')}\r\n`;

  it('stay separate lines both ways', async () => {
    const { seen, got } = await through(`GET / HTTP/1.1\r\n${lines('accept')}${lines('referer')}`, response);
    expect(seen).toContain(lines('accept') + lines('referer'));
    expect(got).toContain(lines('www-authenticate') + lines('etag'));
  });

  it('stay separate for a client of HTTP/2', async () => {
    const { port, seen } = await scripted(response);
    const [, , raw] = await once(streamTo(await proxyTo([port]), { accept: ['a', 'b'] }, true), 'response');
    expect(seen()).toContain(lines('accept'));
    expect(raw.join(' ')).toContain('www-authenticate a www-authenticate b etag a etag b');
  });

  it('stay separate for an endpoint of HTTP/2', async () => {
    const server = http2.createServer(({ rawHeaders }, out) => {
      const vary = rawHeaders.filter((_, at) => rawHeaders[at - 1] === 'accept');
      out.setHeader('vary', vary);
      out.end();
    });
    const call = streamTo(await proxyTo([await listening(server)]), { ...grpc, accept: ['a', 'b'] }, true);
    expect((await once(call, 'response'))[2].join(' ')).toContain('vary a vary b');
  });
});

describe('an upload', () => {
  const head = (length: number, more = '') => `PUT / HTTP/1.1\r\nhost: a\r\ncontent-length: ${length}\r\n${more}\r\n`;
  const expecting = 'expect: 100-continue\r\n';
  const tooLarge = 'HTTP/1.1 413 Payload Too Large\r\ncontent-length: 0\r\nconnection: close\r\n\r\n';

  it('with Expect gets the endpoint’s refusal instead of 100 Continue', async () => {
    const { port, seen } = await scripted(tooLarge);
    const proxy = await proxyTo([port]);
    expect(await text(sending(proxy, head(5, `name: März\r\n${expecting}`)))).toMatch(/^HTTP\/1.1 413/);
    expect(seen()).toMatch(/name: März\r\n.*expect: 100-continue/s);
    const stream = streamTo(proxy, { ':method': 'PUT', expect: '100-continue' });
    expect(await Promise.race([once(stream, 'continue'), once(stream, 'response')])).toContainEqual(
      expect.objectContaining({ ':status': 413 }),
    );
  });

  it.each([
    ['asks for it', echo],
    [
      'ignores the header',
      () =>
        listening(
          http.createServer().on('checkContinue', async (request, response) => {
            await time.advance('1s');
            response.end(`PUT ${await text(request)}`);
          }),
        ),
    ],
  ])('with Expect is sent to an endpoint that %s', async (_, endpoint) => {
    const client = sending(await proxyTo([await endpoint()]), head(5, `${expecting}connection: close\r\n`));
    expect(String(await once(client, 'data'))).toMatch(/^HTTP\/1.1 100/);
    client.write('order');
    expect(await text(client)).toMatch(/^HTTP\/1.1 200.*PUT order$/s);
  });

  it.each(['', expecting])('under way gets the response of an endpoint that closes at once (%j)', async (more) => {
    const server = net.createServer((socket) =>
      socket.once('data', () => socket.write(tooLarge, () => socket.destroy())),
    );
    const client = sending(await proxyTo([await listening(server)]), head(8 << 20, more)).pause();
    await new Promise((resolve) => client.write(Buffer.alloc(8 << 20), resolve));
    expect(String(await once(client.resume(), 'data'))).toMatch(/^HTTP\/1.1 413/);
    client.destroy();
  });
});

it.each(['nonsense', 'GET / HTTP/1.1\r\nhost: a/b', 'OPTIONS * HTTP/1.1\r\nhost: a'])('refuses %j', async (head) => {
  expect(await text(sending(await proxyTo([]), `${head}\r\nconnection: close\r\n\r\n`))).toMatch(/^HTTP\/1.1 400/);
});

describe('an upgrade', () => {
  const upgrade = 'GET / HTTP/1.1\r\nhost: a\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n';

  it('joins client and endpoint', async () => {
    const server = http.createServer().on('upgrade', (_, socket) => {
      socket.write('HTTP/1.1 101 Yes\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\nfirst ');
      socket.once('data', (bytes) => socket.end(bytes));
    });
    expect(await text(sending(await proxyTo([await listening(server)]), `${upgrade}ping`))).toMatch(
      /^HTTP\/1.1 101.*\r\n\r\nfirst ping$/s,
    );
  });

  it('that the endpoint refuses gets its answer, and nothing more is passed', async () => {
    expect(await text(sending(await proxyTo([await echo()]), `${upgrade}PUT / HTTP/1.1\r\n\r\n`))).toMatch(
      /^HTTP\/1.1 200.*GET $/s,
    );
  });
});

describe('a request with an Upgrade header and a body', () => {
  it.each([
    ['tcp', 'content-length: 5', 'order'],
    ['websocket', 'transfer-encoding: chunked', '5\r\norder\r\n0\r\n\r\n'],
    ['h2c', 'content-length: 5', 'order'],
  ])('is served as an ordinary one (%s, %s), also when the body comes late', async (protocol, framing, body) => {
    const server = http.createServer(async (request, response) =>
      response.end(`upgrade=${request.headers.upgrade} ${await text(request)}`),
    );
    const head = `POST / HTTP/1.1\r\nhost: a\r\nconnection: upgrade, close\r\nupgrade: ${protocol}\r\n${framing}\r\n\r\n`;
    const proxy = await proxyTo([await listening(server)]);
    const client = sending(proxy, `${head}${body.slice(0, 4)}`);
    await once(server, 'request');
    client.write(body.slice(4));
    expect(await text(client)).toMatch(/^HTTP\/1.1 200.*upgrade=undefined order$/s);
  });

  it('gets the error of the controller, which goes on serving', async () => {
    const ports: number[] = [];
    const proxy = await proxyTo(ports);
    const head =
      'POST / HTTP/1.1\r\nhost: a\r\nconnection: upgrade, close\r\nupgrade: tcp\r\ncontent-length: 5\r\n\r\n';
    expect(await text(sending(proxy, head))).toMatch(/^HTTP\/1.1 503/);
    ports.push(await echo());
    expect(await overHttp1(proxy)).toBe('200 GET ');
  });
});

describe('large headers', () => {
  const cookie = `session=${'x'.repeat(40_000)}`;
  const reflecting = () =>
    listening(
      http.createServer({ maxHeaderSize: 1 << 20 }, ({ headers }, response) =>
        response.writeHead(200, { 'set-cookie': headers.cookie }).end(),
      ),
    );

  it('pass both ways over HTTP/1.1 and HTTP/2', async () => {
    const proxy = await proxyTo([await reflecting()]);
    const request = http.get({ host: loopback, port: proxy.boundPort, headers: { cookie }, maxHeaderSize: 1 << 20 });
    expect((await once(request, 'response'))[0].resume().headers['set-cookie']).toEqual([cookie]);
    expect((await once(streamTo(proxy, { cookie }, true), 'response'))[0]['set-cookie']).toEqual([cookie]);
  });

  it('pass as four request headers of 17 KB together, and as five cookies of 4,000 bytes', async () => {
    const cookies = [...'abcde'].map((name) => `set-cookie: ${name}=${'x'.repeat(4000)}\r\n`).join('');
    const headers = [...'abcd'].map((name) => `${name}: ${'x'.repeat(4300)}\r\n`).join('');
    const { got, seen } = await through(`GET / HTTP/1.1\r\n${headers}`, `HTTP/1.1 200 OK\r\n${cookies}\r\n`);
    expect([seen.includes(headers), got.includes(cookies)]).toEqual([true, true]);
  });

  it('pass however many they are', async () => {
    const names = Array.from({ length: 1500 }, (_, at) => `h${at}`);
    const lines = names.map((name) => `${name}: 1\r\n`).join('');
    const { got, seen } = await through(`GET / HTTP/1.1\r\n${lines}`, `HTTP/1.1 200 OK\r\n${lines}\r\n`);
    expect([seen.includes(lines), got.includes(lines)]).toEqual([true, true]);
    const crumbs = names.slice(0, 200).map((name) => `${name}=1`);
    const stream = streamTo(await proxyTo([await reflecting()]), { cookie: crumbs as never }, true);
    expect((await once(stream, 'response'))[0]['set-cookie']).toEqual([crumbs.join('; ')]);
  });

  it('get 431 above 64 KiB', async () => {
    const head = `GET / HTTP/1.1\r\nhost: a\r\ncookie: ${'x'.repeat(65_600)}\r\n\r\n`;
    expect(String(await once(sending(await proxyTo([await reflecting()]), head), 'data'))).toMatch(/^HTTP\/1.1 431/);
  });
});

describe('bytes that are not ASCII', () => {
  const file = (name: string) => `content-disposition: attachment; filename="${name}"\r\n`;
  const ok = 'HTTP/1.1 200 OK\r\n';

  it.each([
    ['chunked', ok, file('Übersicht März.csv'), 'Transfer-Encoding: chunked\r\n\r\n3\r\nok\n\r\n0\r\n\r\n'],
    ['with a length', `${ok}Content-Length: 3\r\n`, file('Übersicht März.csv'), '\r\nok\n'],
    ['in Chinese', `${ok}Content-Length: 3\r\n`, file('报告.csv'), '\r\nok\n'],
    ['of a redirect', 'HTTP/1.1 302 Found\r\n', 'location: /straße\r\n', '\r\n'],
  ])('reach clients unchanged in a response %s', async (_, before, header, after) => {
    const { got } = await through('GET / HTTP/1.1\r\n', before + header + after);
    expect(got.slice(0, 12)).toBe(before.slice(0, 12));
    expect(got).toContain(header);
    const stream = streamTo(await proxyTo([(await scripted(before + header + after)).port]), {}, true);
    const [name = '', value] = header.trim().split(': ');
    expect(Buffer.from((await once(stream, 'response'))[0][name], 'latin1').toString()).toBe(value);
  });

  it('reach the endpoint unchanged in the target and the headers of a request', async () => {
    const head = `PUT /ü/x?c=é HTTP/1.1\r\ncontent-length: 2\r\n${file('报告.csv')}`;
    const { seen, got } = await through(head, `${ok}\r\n`, 'ab');
    expect(seen).toContain(`PUT /ü/x?c=é HTTP/1.1\r\n${file('报告.csv')}host: a\r\n`);
    expect(got).toMatch(/^HTTP\/1.1 200/);
  });

  it('stay in the target of the controller’s own redirect', async () => {
    const proxy = await proxyTo([]);
    const redirects = routes.map((route) => ({ ...route, filters: { requestRedirect: { hostname: 'b' } } }));
    proxy.route([{ port: 80, hostname: '', routes: redirects }]);
    expect(await text(sending(proxy, 'GET /straße HTTP/1.0\r\n\r\n'))).toContain('location: http://b/straße\r\n');
  });
});

describe('what Node’s parser refuses', () => {
  it('passes as a response whose lines end with LF alone', async () => {
    const { got } = await through('GET / HTTP/1.1\r\n', 'HTTP/1.0 200 OK\nContent-Type: text/plain\n\nok\n');
    expect(got).toMatch(/^HTTP\/1.1 200 OK\r\ncontent-type: text\/plain\r\n.*\r\nok\n/s);
  });

  it.each([
    ['a padded length', 'HTTP/1.1 200 OK\r\ncontent-length: 3  \r\n'],
    ['a folded line', 'HTTP/1.1 200 OK\r\nodd: a\r\n b\r\ncontent-length: 3\r\n'],
    ['an unasked 100 before it', 'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\ncontent-length: 3\r\n'],
    ['early hints before it', 'HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\ncontent-length: 3\r\n'],
  ])('passes as a response with %s, and at most the first request is repeated', async (_, head) => {
    const { port, seen } = await scripted(`${head}connection: close\r\n\r\nok\n`);
    const proxy = await proxyTo([port]);
    const results = [await overHttp1(proxy), await overHttp2(proxy), await overHttp1(proxy)];
    expect(results).toEqual(Array(3).fill('200 ok\n'));
    expect(seen().match(/^GET/gm)?.length).toBeLessThanOrEqual(4);
  });

  it('passes as the method BAN, also later on a connection, with TLS, and with lines that end with LF alone', async () => {
    const { port, seen } = await scripted('HTTP/1.1 204 No Content\r\nconnection: close\r\n\r\n');
    const { certificate: cert, key } = await (await CertificateAuthority.create('test')).issue({ commonName: 'a' });
    const secure = await proxyTo([port], 'https');
    secure.route([{ port: 443, hostname: '', routes, certificates: new Map([['', { cert, key }]]) }]);
    const plain = net.connect((await proxyTo([port])).boundPort, loopback);
    for (const client of [plain, tls.connect({ host: loopback, port: secure.boundPort, rejectUnauthorized: false })]) {
      for (const head of ['BAN /one HTTP/1.1\r\nhost: a\r\n\r\n', 'BAN /two HTTP/1.1\nhost: a\n\n']) {
        client.write(head);
        expect(String(await once(client, 'data'))).toMatch(/^HTTP\/1.1 204/);
      }
      client.destroy();
    }
    expect(seen().match(/^BAN \S+/gm)).toEqual(['BAN /one', 'BAN /two', 'BAN /one', 'BAN /two']);
  });

  it('is still refused where a request has two ends, and a response loses its wrong length', async () => {
    const both = 'content-length: 1\r\ntransfer-encoding: chunked\r\n';
    const response = `HTTP/1.1 200 OK\r\n${both}\r\n3\r\nok\n\r\n0\r\n\r\n`;
    expect(await through(`BAN / HTTP/1.1\r\n${both}`, response, '0\r\n\r\n')).toEqual({
      seen: '',
      got: expect.stringMatching(/^HTTP\/1.1 400/),
    });
    const { got } = await through('GET / HTTP/1.1\r\n', response);
    expect(got).toMatch(/\r\n\r\n3\r\nok\n\r\n0\r\n\r\n$/);
    expect(got).not.toContain('content-length');
  });

  it('gets a 502 with its own status text where a header cannot be passed on', async () => {
    const { got } = await through('GET / HTTP/1.1\r\n', 'HTTP/1.1 200 OK\r\nodd: a\x01b\r\n\r\n');
    expect(got).toMatch(/^HTTP\/1.1 502 Bad Gateway\r\n/);
  });
});

describe('a gRPC call', () => {
  const called = async (handler: (stream: http2.ServerHttp2Stream) => void) =>
    streamTo(await proxyTo([await listening(http2.createServer().on('stream', handler))]), grpc);

  it('streams both ways and ends with its trailers', async () => {
    const call = await called((stream) => {
      stream.respond({}, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' })).pipe(stream);
    });
    call.write('ping');
    expect(String(await once(call, 'data'))).toBe('ping');
    expect((await once(call.end(), 'trailers'))[0]['grpc-status']).toBe('0');
  });

  it('that fails at once ends with its headers', async () => {
    const call = await called((stream) => stream.respond({ 'grpc-status': '5' }, { endStream: true }));
    const [headers, flags] = await once(call, 'response');
    expect([headers['grpc-status'], flags & http2.constants.NGHTTP2_FLAG_END_STREAM]).toEqual(['5', 1]);
  });
});

it('shows each name its certificate, and a new one to new connections', async () => {
  const authority = await CertificateAuthority.create('test');
  const proxy = await proxyTo([await echo()], 'https');
  const certificates = new Map<string, Certificate>();
  const give = async (name: string, commonName: string) => {
    const { certificate: cert, key } = await authority.issue({ commonName, names: [commonName] });
    proxy.route([{ port: 443, hostname: '', routes, certificates: new Map(certificates.set(name, { cert, key })) }]);
  };
  const options = { host: loopback, port: proxy.boundPort, rejectUnauthorized: false };
  const shown = async (servername: string) => {
    const socket = tls.connect({ ...options, servername });
    await once(socket, 'secureConnect');
    const { CN } = socket.getPeerCertificate().subject;
    socket.write('GET / HTTP/1.0\r\n\r\n');
    expect(await text(socket)).toMatch(/^HTTP\/1.1 200/);
    return CN;
  };
  await give('a.test', 'old');
  await give('*.test', 'wild');
  expect([await shown('a.test'), await shown('b.test')]).toEqual(['old', 'wild']);
  await expect(shown('other')).rejects.toMatchObject({
    code: expect.stringMatching(/^ERR_SSL_.*ALERT_HANDSHAKE_FAILURE$/),
  });
  const session = http2.connect('https://a.test', {
    createConnection: () => tls.connect({ ...options, servername: 'a.test', ALPNProtocols: ['h2'] }),
  });
  await once(session, 'connect');
  await give('a.test', 'new');
  await give('', 'nameless');
  expect([await shown('a.test'), await shown('')]).toEqual(['new', 'nameless']);
  expect(await text(session.request())).toBe('GET ');
  session.destroy();
});
