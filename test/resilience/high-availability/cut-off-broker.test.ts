/** @needs nats-server */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { type LogEntry, NatsBus, serveCatchUp } from '@orrery/bus';
import { NatsServer } from '@orrery/nats-server';
import { FileDisk, MemoryLogger, systemHost, systemProcesses, VirtualTime } from '@orrery/runtime';
import { freePort } from '@orrery/testing';
import { eventually } from '../../support/eventually.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-brokers-'));
const logger = new MemoryLogger();
const host = systemHost({ dataFolder: folder, logger });
/** Only the clock: requests to real servers need real timers. */
const clock = new VirtualTime();
const user = { name: 'tester', password: 'secret', publish: ['>'], subscribe: ['>'] };
const servers: NatsServer[] = [];
const buses: NatsBus[] = [];

afterAll(async () => {
  await Promise.all(buses.map((bus) => bus.close()));
  await Promise.all(servers.map((server) => server.kill()));
  rmSync(folder, { recursive: true });
}, 30_000);

/** A member of a cluster that has no route to the others. It responds to pings, but its JetStream has no leader. */
async function startCutOff(name: string): Promise<string> {
  const routePort = await freePort();
  const server = new NatsServer({
    folder: join(folder, name),
    disk: new FileDisk(join(folder, name)),
    port: 0,
    users: [user],
    member: { name, routePort, routes: [`127.0.0.1:${routePort}`], password: name },
    processes: systemProcesses,
    timers: host.timers,
    logger,
  });
  servers.push(server);
  await server.start();
  return server.address;
}

async function connect(...addresses: string[]): Promise<NatsBus> {
  const bus = await NatsBus.connect({ ...host, clock, servers: addresses, user: user.name, password: user.password });
  buses.push(bus);
  return bus;
}

/** The log's writer as the clients of one server reach it. */
async function writerAt(address: string, last: number) {
  const writer = { requests: 0, isReachable: true };
  await serveCatchUp(await connect(address), 'log', (after) => {
    writer.requests += 1;
    if (!writer.isReachable) throw new Error('no leader');
    const entries: LogEntry[] = [];
    for (let position = after + 1; position <= last; position++)
      entries.push({ subject: 'log.entry', position, data: new Uint8Array(1) });
    return { entries, upTo: last, last };
  });
  return writer;
}

it('a consumer that reaches neither stream nor writer for 6 s continues on the next NATS server', async () => {
  const [near, far] = await Promise.all([startCutOff('nats-1'), startCutOff('nats-2')]);
  const nearWriter = await writerAt(near, 2);
  await writerAt(far, 4);
  const log = await (await connect(near, far)).log('log', { subjects: ['log.>'], bytesMax: 1024 ** 2 });
  const entries = log.follow({ after: 0, signal: new AbortController().signal })[Symbol.asyncIterator]();
  const nextTwo = async () => [(await entries.next()).value?.position, (await entries.next()).value?.position];
  const moves = () => logger.lines.filter(({ message }) => message === 'moving to another broker').length;
  expect(await nextTwo()).toEqual([1, 2]);

  nearWriter.isReachable = false;
  const failedTwice = async () => {
    const { requests } = nearWriter;
    await eventually('two requests have failed', async () => nearWriter.requests >= requests + 2 || moves() > 0);
  };
  // A response that was under way counts as of the time at which it arrives.
  await failedTwice();
  await clock.advance('5s');
  await failedTwice();
  expect(moves()).toBe(0);

  await clock.advance('1s');
  expect(await nextTwo()).toEqual([3, 4]);
  expect(moves()).toBe(1);
  await entries.return?.();
}, 60_000);
