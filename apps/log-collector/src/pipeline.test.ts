import { beforeEach, expect, it } from '@jest/globals';
import type { Pod } from '@orrery/api/objects';
import { MemoryDisk, VirtualTime, virtualHost } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import type { Delivery, Destination } from './destinations/destination.ts';
import { diskLogFiles } from './files/disk-log-files.ts';
import { Pipeline } from './pipeline.ts';
import type { LogRecord } from './records/log-record.ts';
import { KnownPods } from './tailing/known-pods.ts';

class Receiver implements Destination {
  readonly messages: string[] = [];
  attempts = 0;
  state: 'up' | 'down' | 'hanging' = 'up';

  constructor(readonly name: string) {}

  async send(records: readonly LogRecord[], signal: AbortSignal): Promise<Delivery> {
    this.attempts += 1;
    if (this.state === 'hanging') await new Promise((resolve) => signal.addEventListener('abort', resolve));
    if (this.state !== 'up') throw new Error('connection refused');
    for (const { message } of records) this.messages.push(message);
    return {};
  }
}

const numbers = (count: number) => Array.from({ length: count }, (_, at) => String(at + 1));

let logs: MemoryDisk;
let disk: MemoryDisk;
let written: number;
let good: Receiver;
let bad: Receiver;

beforeEach(() => {
  [logs, disk, written] = [new MemoryDisk(), new MemoryDisk(), 0];
  [good, bad] = [new Receiver('good'), new Receiver('bad')];
  bad.state = 'down';
});

async function write(count: number): Promise<void> {
  const text = Array.from({ length: count }, () => `2026-01-02T03:04:05Z stdout F ${++written}\n`).join('');
  await (await logs.open('shop_till_u1/app/0.log')).append(Buffer.from(text));
}

/** Each start has its own time: a collector whose time is not advanced any more has crashed. */
async function start(bufferBytesMax?: number) {
  const time = new VirtualTime();
  const metrics = new MetricsRegistry();
  const pods = new KnownPods();
  pods.observe(undefined, { metadata: { namespace: 'shop', name: 'till', uid: 'u1' } } as Pod);
  const host = virtualHost({ seed: 1, time, disk });
  const files = { pods: diskLogFiles(logs) };
  const pipeline = new Pipeline({
    nodeName: 'node-1',
    files,
    pods,
    destinations: [good, bad],
    host,
    metrics,
    bufferBytesMax,
  });
  await pipeline.start();
  const metric = (series: string) =>
    Number(metrics.text().split(`\norrery_log_collector_${series} `)[1]?.split('\n')[0]);
  return { pipeline, time, metric };
}

it('backs off from a dead destination without delaying another, and keeps its records through a crash', async () => {
  const { time, metric } = await start();
  await write(20_000);
  await time.advance('3s');
  expect(good.messages).toEqual(numbers(20_000));
  await time.advance('5m');
  expect(bad.attempts).toBeLessThan(30);
  expect(metric('backlog_records{destination="bad"}')).toBe(20_000);

  await logs.remove('shop_till_u1');
  bad.state = 'up';
  const next = await start();
  await next.time.advance('20s');
  expect(bad.messages).toEqual(numbers(20_000));
  expect(good.messages).toHaveLength(20_000);
  expect([await disk.list('buffer'), next.metric('buffer_bytes')]).toEqual([[], 0]);
});

it('drops the oldest records beyond the limit, and counts them', async () => {
  const { time, metric } = await start(2 ** 20);
  for (let round = 0; round < 10; round += 1) {
    await write(5_000);
    await time.advance('11s');
    expect(disk.bytesUsed).toBeLessThan(1.1 * 2 ** 20);
  }
  bad.state = 'up';
  await time.advance('31s');
  const dropped = metric('records_dropped_total{destination="bad",reason="buffer_full"}');
  expect(dropped).toBeGreaterThan(20_000);
  // The batch that was being retried may have been dropped, too.
  expect(bad.messages).toEqual(numbers(50_000).slice(dropped));
  expect(good.messages).toHaveLength(50_000);
});

it('keeps a trickle in few files', async () => {
  const { time } = await start();
  for (let round = 0; round < 50; round += 1) {
    await write(1);
    await time.advance('11s');
  }
  expect(await disk.list('buffer')).toHaveLength(1);
});

it('goes on shipping while its disk is full', async () => {
  disk.fillUp();
  const { time } = await start();
  for (let round = 0; round < 3; round += 1) {
    await write(10_000);
    await time.advance('20s');
  }
  expect(good.messages).toEqual(numbers(30_000));
});

it('ships the last lines when it stops, gives up on a destination that hangs, and repeats nothing afterwards', async () => {
  bad.state = 'hanging';
  const { pipeline, time } = await start();
  await write(1);
  await time.advance('3s');
  await write(1);
  await Promise.all([pipeline.stop(), time.advance('3s')]);
  expect(good.messages).toEqual(numbers(2));
  bad.state = 'up';
  await (await start()).time.advance('3s');
  expect([good.messages, bad.messages]).toEqual([numbers(2), numbers(2)]);
});

it('starts over from damaged files', async () => {
  await disk.writeFile('checkpoint.json', Buffer.from('{"end'));
  await disk.writeFile('buffer/0-5-3', Buffer.from('???'));
  await write(2);
  await (await start()).time.advance('3s');
  expect(good.messages).toEqual(numbers(2));
});
