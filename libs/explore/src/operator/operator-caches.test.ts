import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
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
