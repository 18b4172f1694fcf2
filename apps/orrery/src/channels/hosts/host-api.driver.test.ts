import { once } from 'node:events';
import { connect as connectTcp, type Socket } from 'node:net';
import { connect } from 'node:tls';
import { afterEach, beforeAll, beforeEach, expect, it } from '@jest/globals';
import { CertificateAuthority, type KeyPair } from '@orrery/certificates';
import { askAdmin } from '../admin/admin-socket.driver.ts';
import { serverNameOf } from './cluster-server-name.ts';
import { serveHostApi } from './host-api.driver.ts';

const host = '127.0.0.1';
const sockets: Socket[] = [];
let credentials: { authority: string; serving: KeyPair; clusterId: string };
let admin: KeyPair;
let api: Awaited<ReturnType<typeof serveHostApi>>;

beforeAll(async () => {
  const ca = await CertificateAuthority.create('ca');
  const serving = await ca.issue({ commonName: 'api', names: [host] });
  credentials = { authority: ca.keyPair.certificate, serving, clusterId: 'own' };
  admin = await ca.issue({ commonName: 'admin', organizations: ['system:masters'] });
});
beforeEach(async () => {
  api = await serveHostApi(
    () => credentials,
    async (path) => path.length,
    { port: 0, address: host },
  );
});
afterEach(async () => {
  await api.stop();
  for (const socket of sockets.splice(0)) socket.destroy();
});

async function open(client?: KeyPair, clusterId?: string): Promise<Socket> {
  const identity = { cert: client?.certificate, key: client?.key, servername: serverNameOf(clusterId) };
  const socket = connect({ host, port: api.port, rejectUnauthorized: false, ...identity });
  sockets.push(socket.on('error', () => undefined));
  await once(socket, 'secureConnect');
  return socket;
}

const ask = (socket: Promise<Socket>, ...request: string[]) =>
  askAdmin({ name: 'host', connect: () => socket }, request as never);
const closing = (socket: Socket) => new Promise((resolve) => socket.resume().once('close', resolve));

it('serves an administrator and a joining server beside more idle strangers than it keeps', async () => {
  const established = open(admin);
  await ask(open(admin), 'now');
  const first = closing(await open());
  for (let at = 0; at < 300; at++) {
    const socket = connectTcp(api.port, host).on('error', () => undefined);
    sockets.push(socket);
    await once(socket, 'connect');
  }
  await first;
  expect(await Promise.all([ask(established, 'now'), ask(open(admin), 'now'), ask(open(), 'admit', 'x')])).toEqual([
    '/now'.length,
    '/now'.length,
    '/admit/x'.length,
  ]);
});

it('takes a long request only from an administrator', async () => {
  const long = 'x'.repeat(100_000);
  expect(await ask(open(admin), 'now', long)).toBe(`/now/${long}`.length);
  const stranger = await open();
  stranger.write(`POST /${long.slice(0, 10_000)}`);
  expect(String(await once(stranger, 'data'))).toMatch(/^HTTP\/1.1 431/);
});

it("closes a stranger's connection after its refusal, though the body is still to come", async () => {
  const stranger = await open();
  stranger.write('POST /status HTTP/1.1\r\nHost: x\r\nContent-Length: 1000000\r\n\r\n');
  const closed = once(stranger, 'close');
  expect(String(await once(stranger, 'data'))).toContain('system:masters');
  await closed;
});

it('takes no orders from a server of another cluster', async () => {
  expect(await ask(open(admin, 'own'), 'now')).toBe('/now'.length);
  await expect(ask(open(admin, 'other'), 'leave')).rejects.toThrow('runs another cluster');
});
