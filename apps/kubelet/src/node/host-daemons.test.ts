/** @needs linux */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { HostDaemons } from './host-daemons.driver.ts';

const mebibyte = 1024 * 1024;
let socket: string;
let undo: (() => unknown)[];

beforeEach(async () => {
  const folder = await mkdtemp(join(tmpdir(), 'orrery-daemons-'));
  socket = join(folder, 'a runtime.sock');
  undo = [() => rm(folder, { recursive: true })];
});
afterEach(() => Promise.all(undo.map((step) => step())));

/** A process that holds so much memory and listens; resolves to what ends it. */
async function runtimeWith(mebibytes: number): Promise<() => Promise<unknown>> {
  await rm(socket, { force: true });
  const script = `process.title = 'odd) name'; globalThis.held = Buffer.alloc(${mebibytes * mebibyte}, 1);
    require('net').createServer((peer) => peer.end('hello')).listen(process.argv[1], () => console.log())`;
  const child = spawn(process.execPath, ['-e', script, socket], { stdio: ['ignore', 'pipe', 'inherit'] });
  undo.push(() => child.kill());
  await once(child.stdout, 'data');
  return () => Promise.all([once(child, 'exit'), child.kill()]);
}

it('finds the runtime by its socket, and its successor', async () => {
  const daemons = new HostDaemons(socket);
  const runtime = async () => (await daemons.usage()).find(({ name }) => name === 'runtime');
  const end = await runtimeWith(100);
  const client = connect(socket);
  undo.push(() => client.destroy());
  await once(client, 'readable');
  const first = await runtime();
  expect(first?.memoryRssBytes).toBeGreaterThan(100 * mebibyte);
  expect(first?.memoryWorkingSetBytes).toBeGreaterThan(first?.memoryRssBytes ?? 0);
  expect(first?.cpuNanoseconds).toBeGreaterThan(0);
  expect(first?.upFor).toBeLessThan(process.uptime() * 1000);

  await end();
  expect(await runtime()).toBeUndefined();
  await runtimeWith(0);
  expect((await runtime())?.memoryRssBytes).toBeLessThan(100 * mebibyte);
});

it('takes this process for the kubelet, and without a socket for the runtime too', async () => {
  const spent = () => (process.cpuUsage().user + process.cpuUsage().system) * 1000;
  const before = spent();
  const [kubelet, runtime] = await new HostDaemons(undefined).usage();
  expect([kubelet?.name, runtime?.name]).toEqual(['kubelet', 'runtime']);
  expect(runtime?.upFor).toBeCloseTo(kubelet?.upFor ?? 0, -4);
  // The kernel rounds each of the two times down to a tick.
  expect(kubelet?.cpuNanoseconds).toBeGreaterThan(before - 30_000_000);
  expect(kubelet?.cpuNanoseconds).toBeLessThan(spent() + 10_000_000);
});
