import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { VirtualTime } from '@orrery/runtime';
import { TrialRecord } from '../plans/trial-record.ts';
import { OperatorCaches } from './operator-caches.ts';

/** When a lagging watch sends its event, to an operator whose state is a function of time. */
async function sentAt(isWorking: (at: number) => boolean, requestCount: (at: number) => number): Promise<number> {
  const time = new VirtualTime();
  const chances = [{ fault: 'stale-cache', step: 0, target: 'configmaps', occurrence: 0 }] as const;
  const record = new TrialRecord({ name: 'lag', from: 0, to: 0, chances }, time);
  record.step = 0;
  const caches = new OperatorCaches(
    record,
    time,
    () => isWorking(time.monotonic()),
    () => requestCount(time.monotonic()),
  );
  const { body } = await caches.watch({
    request: { query: new URLSearchParams() },
    target: { resource: 'configmaps' },
    proceed: async () => ({ body: Readable.from([Buffer.from('event')]) }),
  } as never);
  const sent = text(body as AsyncIterable<Uint8Array>).then(() => time.monotonic());
  await time.advance('5s');
  return sent;
}

it.each<[string, number, (at: number) => boolean, (at: number) => number]>([
  ['is idle', 330, () => false, () => 0],
  ['seems idle for a moment', 630, (at) => at > 320 && at <= 600, () => 0],
  ['has its requests served between two polls', 630, () => false, (at) => Math.min(at, 600)],
  ['never stops', 1300, () => true, () => 0],
])('the cache of an operator that %s lags by %i ms', async (_, lag, isWorking, requestCount) => {
  expect(await sentAt(isWorking, requestCount)).toBe(lag);
});

it('streams 410 to a watch that has missed events, until its informer lists again under any path', async () => {
  const time = new VirtualTime();
  const record = new TrialRecord({ name: 'missed', from: 0, to: 0, chances: [] }, time);
  const caches = new OperatorCaches(
    record,
    time,
    () => false,
    () => 0,
  );
  const request = (path: string) =>
    ({
      request: { query: new URLSearchParams('resourceVersion=5'), signal: new AbortController().signal },
      target: { resource: 'pods', path },
      proceed: async () => ({ body: Readable.from([Buffer.from('event')]) }),
    }) as never;
  const watch = async () => {
    const { body } = await caches.watch(request('/api/v1/watch/pods'));
    return Symbol.asyncIterator in body && text(body);
  };
  caches.hold();
  const broken = watch();
  await setImmediate();
  caches.release('drop');
  expect(await broken).toBe('');
  expect(await watch()).toContain('"code":410');
  await caches.list(request('/api/v1/pods'));
  expect(await watch()).toBe('event');
});
