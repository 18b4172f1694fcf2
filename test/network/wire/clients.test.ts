/** @needs go */
import { createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { HttpConnections, sendRequest } from '@orrery/runtime/http';
import { openRequest } from '../../../apps/apiserver/src/webhooks/open-request.driver.ts';
import { HostProbeNetwork } from '../../../apps/kubelet/src/probes/host-probe-network.driver.ts';
import { goClient, goServer, portOf } from './go-peer.ts';

jest.setTimeout(120_000);

const host = '127.0.0.1';
const probe = (port: number, more: object = {}) => {
  const target = { podUid: 'a', containerName: 'a', containerId: 'a' };
  const request = { target, scheme: 'HTTP', host, port, path: '/', headers: [], timeoutMs: 20_000 } as const;
  return new HostProbeNetwork().http({ ...request, ...more });
};

it.each([
  ['bare line feeds', 'HTTP/1.1 200 OK\nContent-Length: 2\n\nok'],
  ['mixed line ends', 'HTTP/1.1 200 OK\r\nServer: a\n\r\nok'],
  ['no reason phrase', 'HTTP/1.1 200\r\n\r\nok'],
  ['a folded header', 'HTTP/1.1 200 OK\r\nServer: a\r\n b\r\n\r\nok'],
  [
    'a length beside chunks',
    'HTTP/1.1 200 OK\r\nContent-Length: 9\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n',
  ],
  ['a header of 1 MB', `HTTP/1.1 200 OK\r\nSet-Cookie: ${'x'.repeat(1_000_000)}\r\n\r\nok`],
  ['early hints', 'HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\n\r\nok'],
  ['a line feed after its body', 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok\n'],
])("probes, webhook calls and outgoing requests take a response with %s, as Go's client does", async (_, response) => {
  const server = createServer((socket) => socket.once('data', () => socket.end(response)));
  const port = await portOf(server);
  const url = `http://${host}:${port}`;
  try {
    expect(await goClient({ url })).toMatchObject({ status: 200, body: 'ok', error: '' });
    expect(await probe(port)).toEqual({ status: 200, body: 'ok' });
    const opens = [
      () => new HttpConnections().request(new URL(url), {}),
      () => openRequest({ host, port, simulated: false }, { secure: false, agent: false }),
    ];
    for (const open of opens) expect(await text(await sendRequest(open))).toBe('ok');
  } finally {
    server.close();
  }
});

describe.each([
  ['HTTP/1.1', false],
  ['HTTP/2.0', true],
])("Go's server gets from a probe over %s", (proto, usesHttp2) => {
  let server: Awaited<ReturnType<typeof goServer>>;
  beforeAll(async () => {
    server = await goServer();
  });
  afterAll(() => server.close());

  it('each value of a repeated header, text in UTF-8, its host, and no empty Accept', async () => {
    const given = [
      ['X-Role', 'a'],
      ['x-role', 'b'],
      ['X-Name', 'zoë 名'],
      ['host', 'shop.example'],
      ['Accept', ''],
    ];
    const headers = given.map(([name, value]) => ({ name, value }));
    const { header, ...seen } = JSON.parse((await probe(server.port, { headers, usesHttp2 })).body);
    expect(seen).toEqual({ proto, host: 'shop.example' });
    expect([header['X-Role'], header['X-Name'], header.Accept]).toEqual([['a', 'b'], ['zoë 名'], undefined]);
  });
});

it('a probe over HTTP/2 fails on a closed port, on a server of HTTP/1.1 and on a silent one', async () => {
  const old = createServer((socket) => socket.resume().end('HTTP/1.1 400 Bad Request\r\n\r\n'));
  const silent = createServer((socket) => socket.resume());
  const [oldPort, silentPort] = [await portOf(old), await portOf(silent)];
  await expect(probe(oldPort, { usesHttp2: true })).rejects.toThrow(/^Get "http.*": (?!context deadline)/);
  await expect(probe(silentPort, { usesHttp2: true, timeoutMs: 50 })).rejects.toThrow('context deadline exceeded');
  silent.close();
  await new Promise((resolve) => old.close(resolve));
  await expect(probe(oldPort, { usesHttp2: true })).rejects.toThrow('connection refused');
});
