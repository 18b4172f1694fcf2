/** @needs nats-server */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type Log, NatsBus } from '@orrery/bus';
import { CertificateAuthority } from '@orrery/certificates';
import { NatsServer } from '@orrery/nats-server';
import { FileDisk, MemoryLogger, systemHost, systemProcesses } from '@orrery/runtime';
import { freeApiPort } from '../../../apps/orrery/src/host/api-port.driver.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-brokers-'));
const logger = new MemoryLogger();
const host = systemHost({ dataFolder: folder, logger });
const user = { name: 'tester', password: 'secret', publish: ['>'], subscribe: ['>'] };
const buses: NatsBus[] = [];
const ending = new AbortController();
let servers: NatsServer[] = [];

beforeAll(async () => {
  const authority = await CertificateAuthority.create('broker');
  const certificates = {
    authority: authority.keyPair,
    server: await authority.issue({ commonName: 'nats', names: ['127.0.0.1'], isPeer: true }),
    client: await authority.issue({ commonName: 'orrery' }),
  };
  const routePorts = await Promise.all([1, 2, 3].map(() => freeApiPort(undefined)));
  const routes = routePorts.map((port) => `127.0.0.1:${port}`);
  servers = routePorts.map((routePort, index) => {
    const name = `nats-${index + 1}`;
    const own = { folder: join(folder, name), disk: new FileDisk(join(folder, name)) };
    const member = { name, routePort, routes, password: 'a/b@c' };
    const { timers } = host;
    return new NatsServer({
      ...own,
      port: 0,
      users: [user],
      certificates,
      member,
      processes: systemProcesses,
      timers,
      logger,
    });
  });
  await Promise.all(servers.map((server) => server.start()));
}, 30_000);

afterAll(async () => {
  ending.abort();
  await Promise.all(buses.map((bus) => bus.close()));
  await Promise.all(servers.map((server) => server.kill()));
  rmSync(folder, { recursive: true });
}, 30_000);

/** The log as a client has it that begins at this server. */
async function logAt(first: number): Promise<Log> {
  const addresses = [...servers.slice(first), ...servers.slice(0, first)].map(({ address }) => address);
  const tls = servers[0]?.clientTls;
  const bus = await NatsBus.connect({ ...host, servers: addresses, user: user.name, password: user.password, tls });
  buses.push(bus);
  return bus.log('log', { subjects: ['log.>'], bytesMax: 64 * 1024 * 1024 });
}

/** Writes as the registry log's publisher does: several entries at once, and after a failure from wherever the log ends. */
async function writeUpTo(log: Log, last: number, beginsAt = 1): Promise<void> {
  while (!ending.signal.aborted) {
    try {
      const end = await log.lastPosition();
      if (end >= last) return;
      const first = Math.max(end + 1, beginsAt);
      const positions = range(first, Math.min(last, first + 19));
      const outcomes = await Promise.allSettled(
        positions.map((position) => {
          const entry = { subject: `log.${position % 2 ? 'odd' : 'even'}`, position, data: Buffer.from(`${position}`) };
          return log.append(entry, position === first ? end : position - 1);
        }),
      );
      for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
    } catch (error) {
      logger.info('append failed', { error });
      await host.timers.sleep(100);
    }
  }
}

async function readUpTo(log: Log, after: number, last: number, filter?: string): Promise<number[]> {
  const read: number[] = [];
  for await (const { data, position } of log.follow({ after, filter, signal: ending.signal })) {
    read.push(Number(Buffer.from(data).toString()));
    if (position >= last) break;
  }
  return read;
}

const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, index) => first + index);

describe('a broker of three servers', () => {
  it('gives followers every entry once and in order while each server dies in turn', async () => {
    const [writer, ...others] = [await logAt(0), await logAt(1), await logAt(2)] as const;
    const all = [writer, ...others].map((log) => readUpTo(log, 0, 1400));
    const even = others.map((log) => readUpTo(log, 0, 1400, 'log.even'));
    await writeUpTo(writer, 200);
    for (const [index, server] of servers.entries()) {
      const reached = 200 + 400 * index;
      const writing = writeUpTo(writer, reached + 300);
      await readUpTo(others[0], reached, reached + 30);
      await server.kill();
      await writing;
      // Without the dead server.
      await readUpTo(others[1], reached, reached + 300);
      await server.start();
      await writeUpTo(writer, reached + 400);
    }
    expect(await Promise.all(all)).toEqual(all.map(() => range(1, 1400)));
    expect(await Promise.all(even)).toEqual(even.map(() => range(1, 700).map((half) => 2 * half)));
  }, 150_000);

  it('begins the log anew behind a gap, also while a server is away', async () => {
    const writer = await logAt(0);
    await writeUpTo(writer, 2050, 2000);
    // Stopped, so that the others know at once what they would learn of a dead one after a minute.
    await servers[1]?.stop();
    await writeUpTo(writer, 2100, 2000);
    expect(await readUpTo(await logAt(2), 1999, 2100)).toEqual(range(2000, 2100));
    await writeUpTo(writer, 3050, 3000);
    expect(await readUpTo(await logAt(2), 2999, 3050)).toEqual(range(3000, 3050));
  }, 60_000);
});
