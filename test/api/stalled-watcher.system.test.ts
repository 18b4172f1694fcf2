import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:http2';
import { get } from 'node:https';
import type { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { WebSocket } from 'ws';
import { HttpsCluster } from '../support/https-cluster.ts';

const path = '/api/v1/namespaces/default/configmaps';
const mebibyte = 1024 * 1024;
const withoutCloseFrame = 1006;

let https: HttpsCluster;
beforeAll(async () => {
  https = await HttpsCluster.start();
  await https.cluster.raw.post(path, { metadata: { name: 'large' }, data: { text: 'x'.repeat(mebibyte - 100) } });
});
afterAll(() => https.stop());

/** The watches that the server is writing to, by its metrics. */
async function openWatches(): Promise<number> {
  const { text } = await https.cluster.raw.get('/metrics');
  return Number(/^apiserver_longrunning_requests\{(?=.*"configmaps").*"WATCH".*\} (\d+)$/m.exec(text)?.[1] ?? 0);
}

/** Reads to the end, however it comes. */
async function bytesOf(stream: Readable): Promise<number> {
  let bytes = 0;
  stream.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
  });
  if (!stream.closed) await new Promise((resolve) => stream.once('close', resolve));
  return bytes;
}

it('watchers that never read are disconnected past 64 MiB over HTTP/1.1, HTTP/2 and WebSocket, and one that reads is not', async () => {
  const { admin, authority } = https.certificates;
  const tls = { ca: authority.certificate, cert: admin.certificate, key: admin.key };
  const [origin, watch] = [`https://127.0.0.1:${https.port}`, `${path}?watch=1&fieldSelector=metadata.name=large`];
  const before = await openWatches();
  const [overHttp1] = (await once(get(origin + watch, { ...tls, agent: false }), 'response')) as [IncomingMessage];
  const session = connect(origin, tls);
  const [overHttp2, reading] = [session.request({ ':path': watch }), session.request({ ':path': watch })];
  await Promise.all([once(overHttp2, 'response'), once(reading, 'response')]);
  for (const stalled of [overHttp1, overHttp2]) stalled.on('error', () => undefined);
  const overWebSocket = new WebSocket(`wss://127.0.0.1:${https.port}${watch}`, tls);
  await once(overWebSocket, 'open');
  overWebSocket.pause();
  const events = reading[Symbol.asyncIterator]();
  const readEvent = async () => {
    while (!((await events.next()).value as Buffer).includes('\n'));
  };
  await readEvent();

  // Socket buffers take some events first, up to about 10 MiB.
  const open: number[] = [];
  while (open.length < 100 && open.at(-1) !== 1) {
    const change = { metadata: { labels: { round: `${open.length}` } } };
    await https.cluster.raw.request('PATCH', `${path}/large`, change, { contentType: 'application/merge-patch+json' });
    await readEvent();
    open.push((await openWatches()) - before);
  }

  expect(open.slice(0, 63)).toEqual(Array(63).fill(4));
  expect(open.at(-1)).toBe(1);
  expect(await bytesOf(overHttp1)).toBeLessThan(32 * mebibyte);
  expect(await bytesOf(overHttp2)).toBeLessThan(32 * mebibyte);
  expect(overHttp1.complete).toBe(false);
  const closed = once(overWebSocket, 'close');
  overWebSocket.resume();
  const [closeCode] = await closed;
  expect(closeCode).toBe(withoutCloseFrame);
  expect(reading.closed).toBe(false);
  session.destroy();
}, 120_000);
