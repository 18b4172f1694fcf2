import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { MemoryBroker, type MemoryBus, Subjects } from '@orrery/bus';
import { statusv1, storagev1 } from '@orrery/proto';
import { type MemoryDisk, VirtualTime, virtualHost } from '@orrery/runtime';
import { type RunningService, startService } from '@orrery/service';
import { storageService } from '../index.ts';
import { putOperation } from '../testing/storage-cluster.ts';
import { storeFrom } from './testing/backups.ts';

describe('the storage service', () => {
  const subjects = new Subjects('test');
  let time: VirtualTime;
  let bus: MemoryBus;
  let disk: MemoryDisk;
  let service: RunningService;

  beforeEach(async () => {
    time = new VirtualTime();
    const broker = new MemoryBroker({ timers: time });
    bus = broker.connect();
    const member = 'storage-1';
    const host = virtualHost({ seed: 1, time });
    disk = host.disk;
    const context = { host, bus: broker.connect(), subjects, instance: member };
    const facts = { processId: 0, version: 'test' };
    service = await startService(storageService, { member, members: [member] }, context, facts);
  });
  afterEach(() => service.stop());

  async function fetched(): Promise<Uint8Array> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of bus.requestMany(subjects.backup(), new Uint8Array())) chunks.push(chunk);
    return new Uint8Array(Buffer.concat(chunks));
  }

  it('streams a backup to whoever asks on the bus, until it is stopped', async () => {
    await time.advance(5_000);
    const backup = fetched();
    await time.advance(1_000);
    expect((await storeFrom(await backup)).keys).toBe(0);
    await service.stop();
    await expect(fetched()).rejects.toMatchObject({ name: 'NoResponderError' });
  });

  it('leaves backups to other members when it has failed, and still tells why', async () => {
    await time.advance(5_000);
    disk.breakDown();
    const operation = putOperation('/a', '1');
    const answer = bus.request(subjects.kv(), storagev1.Request.encode({ requestId: 'a', operation }).finish());
    await time.advance(5_000);
    await answer;
    await expect(fetched()).rejects.toMatchObject({ name: 'NoResponderError' });
    const status = await bus.request(subjects.status('storage', 'storage-1'), new Uint8Array());
    expect(statusv1.StatusResponse.decode(status)).toMatchObject({ healthy: false });
  });
});

it('a damaged storage member takes backup requests only after its repair', async () => {
  const [subjects, time] = [new Subjects('test'), new VirtualTime()];
  const broker = new MemoryBroker({ timers: time });
  const members = ['storage-1', 'storage-2', 'storage-3'];
  const hosts = members.map((seed) => virtualHost({ seed, time }));
  const start = (at: number) => {
    const [member = '', host = virtualHost({ seed: at, time })] = [members[at], hosts[at]];
    const context = { host, bus: broker.connect(), subjects, instance: member };
    return startService(storageService, { member, members }, context, { processId: 0, version: 'test' });
  };
  const stop = async (...services: RunningService[]) => {
    const stopped = Promise.all(services.map((service) => service.stop()));
    await time.advance(5_000);
    await stopped;
  };
  const outcome = async () => {
    const chunks = broker.connect().requestMany(subjects.backup(), new Uint8Array());
    const ended = buffer(chunks).catch((error: Error) => error);
    await time.advance(5_000);
    return ended;
  };
  const first = await Promise.all([0, 1, 2].map(start));
  await time.advance(5_000);
  await stop(...first);
  await hosts[0]?.disk.remove('log');

  const damaged = await start(0);
  expect(await outcome()).toMatchObject({ name: 'NoResponderError' });
  const others = await Promise.all([1, 2].map(start));
  await time.advance(10_000);
  await stop(...others);
  // It responds, but has no quorum for a backup.
  expect(await outcome()).toMatchObject({ message: expect.stringContaining('leader') });
  await stop(damaged);
});
