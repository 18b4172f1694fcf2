import { expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import { MemoryLogger, virtualHost } from '@orrery/runtime';
import type { ApiStreamOptions, ApiTransport } from '../api/api-transport.ts';
import { RestApiClient } from '../api/rest-api-client.ts';
import { createInformers } from '../informer/registry-informers.ts';

const list = { metadata: { resourceVersion: '9' }, items: [] };
const bookmark = { type: 'BOOKMARK', object: { metadata: { resourceVersion: '9' } } };
const expired = { type: 'ERROR', object: { kind: 'Status', status: 'Failure', reason: 'Expired', code: 410 } };

/** An informer on a server whose watches send `events` and end, after `duration`. */
async function watching(events: readonly object[], duration = 0) {
  const logger = new MemoryLogger();
  const host = { ...virtualHost({ seed: 'watch' }), logger };
  const watches: (ApiStreamOptions & { path: string })[] = [];
  async function* lines(objects: readonly object[], delay: number, signal?: AbortSignal) {
    if (delay > 0) await host.timers.sleep(delay, signal);
    for (const object of objects) yield Buffer.from(`${JSON.stringify(object)}\n`);
  }
  const open: ApiTransport['open'] = async ({ path }, options) => {
    if (!path.includes('watch=true')) return { status: 200, body: lines([list], 0) };
    watches.push({ path, ...options });
    return { status: 200, body: lines(events, duration, options?.signal) };
  };
  const api = new RestApiClient({ host: 'server', open, send: () => Promise.reject(new Error('unused')) }, host.timers);
  const informers = createInformers({ api, host });
  informers.for(ConfigMap);
  await informers.start();
  await host.time.advance('5m');
  const { problem } = informers;
  await informers.stop();
  return { watches, problem, messages: logger.lines.map(({ message }) => message) };
}

it('backs off from watches that end at once without an event, and says so once', async () => {
  const { watches, problem, messages } = await watching([]);
  expect(watches.length).toBeLessThan(35);
  expect([problem, messages]).toEqual([
    expect.stringContaining('each watch ends at once'),
    ['informer failed, trying again'],
  ]);
});

it('backs off from watches that expire at once', async () => {
  expect((await watching([expired])).watches.length).toBeLessThan(320);
});

it.each([
  ['with a bookmark', [bookmark], 1000],
  ['after a quiet time', [], 30_000],
])('continues at once after a watch that ends %s', async (_, events, duration) => {
  const { watches, problem, messages } = await watching(events, duration);
  expect([problem, messages]).toEqual([undefined, []]);
  expect(watches.length).toBeGreaterThanOrEqual(Math.floor(300_000 / (duration + 20)));
});

it('over HTTPS asks for watches that end before 40 seconds of silence count as a broken connection', async () => {
  for (const { path, silenceMaxMs } of (await watching([], 30_000)).watches) {
    expect(Number(/timeoutSeconds=(\d+)/.exec(path)?.[1])).toBeLessThanOrEqual(32);
    expect(silenceMaxMs).toBe(40_000);
  }
});
