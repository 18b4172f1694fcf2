import { once } from 'node:events';
import { chmodSync, existsSync, renameSync, statSync, symlinkSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { freePort } from '@orrery/testing';
import { EtcdStandby } from './etcd-standby.driver.ts';
import { findOffer, loanGranted, publishOffer, type StorageOffer } from './storage-offer.driver.ts';

const data = { folder: '/data', syncs: false };
const health = 'GET /health HTTP/1.1\r\n\r\n';
/** Listens where storage would, and returns what it gets. */
const echo = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
const sockets: Socket[] = [];
let standby: EtcdStandby;
let port: number;
let offer: StorageOffer;
let file: string;

beforeEach(async () => {
  port = await freePort();
  file = join(tmpdir(), `orrery-etcd-${port}.json`);
  await once(echo.listen(0, '127.0.0.1'), 'listening');
  standby = new EtcdStandby({ data, listen: `127.0.0.1:${port}`, advertised: [] }, async () => {
    await standby.recall();
    return `127.0.0.1:${(echo.address() as AddressInfo).port}`;
  });
  await standby.start();
  offer = findOffer(`127.0.0.1:${port}`) as StorageOffer;
});
afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  standby.close();
  echo.close();
  await standby.recall();
});

/** The response is empty if the connection is closed without one. */
function send(text: string): { socket: Socket; response: Promise<string> } {
  const socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true });
  sockets.push(socket);
  socket.write(text);
  return { socket, response: Promise.race([once(socket, 'data'), once(socket, 'end')]).then(String) };
}

it('answers the health check of an unused directory, and still lends it to one borrower at a time', async () => {
  expect(await send(health).response).toMatch(/^HTTP\/1.1 200 .*"health":"true"/s);
  const first = send(offer.secret);
  expect(await first.response).toBe(loanGranted);
  expect(await send(offer.secret).response).toBe('');
  await once(first.socket.end(), 'close');
  expect(await send(offer.secret).response).toBe(loanGranted);
});

it('forwards another client only after the borrower has let go, and lends no more', async () => {
  const loan = send(offer.secret);
  await loan.response;
  const client = send(health);
  await once(loan.socket, 'end');
  expect(client.socket.bytesRead).toBe(0);
  loan.socket.destroy();
  expect(await client.response).toBe(health);
  expect(await send(offer.secret).response).toBe('');
  expect(existsSync(file)).toBe(false);
});

it('takes a wrong secret for the request of an ordinary client', async () => {
  const wrong = offer.secret.replace(/^./, 'x');
  expect(await send(wrong).response).toBe(wrong);
});

it('keeps its offer private, and an offer that others could write is ignored', () => {
  expect(statSync(file).mode & 0o777).toBe(0o600);
  chmodSync(file, 0o620);
  expect(findOffer(offer.listen)).toBeUndefined();
});

it('ignores an offer behind a symbolic link', () => {
  renameSync(file, `${file}.target`);
  symlinkSync(`${file}.target`, file);
  const found = findOffer(offer.listen);
  renameSync(`${file}.target`, file);
  expect(found).toBeUndefined();
});

it('ignores the offer of another address, and of a process that has exited', () => {
  expect(findOffer(`127.0.0.2:${port}`)).toBeUndefined();
  expect(publishOffer({ ...offer, processId: 2 ** 31 - 1 })).toBe(true);
  expect(findOffer(offer.listen)).toBeUndefined();
});
