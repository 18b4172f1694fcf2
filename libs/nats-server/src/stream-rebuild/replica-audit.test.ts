import { expect, it } from '@jest/globals';
import { NatsBus } from '@orrery/bus';
import * as fc from 'fast-check';
import { natsTestServer } from '../testing/nats-test-server.ts';
import { ReplicaAudit } from './replica-audit.ts';

const replicaOf = (data: () => Buffer) => ({
  numbers: async () => [1],
  read: async (_: number, offset: number) => data().subarray(offset),
});

it('finds one different event between equal ones, and takes no lag or compaction for one [needs nats-server]', async () => {
  const { server, access, destroy } = await natsTestServer([
    { name: 'a', password: 'a', publish: ['>'], subscribe: ['>'] },
  ]);
  const bus = await NatsBus.connect(access('a'));
  try {
    for (const name of ['ours', 'else']) {
      await bus.streams.ensure({ cluster: 'c', name }, 1 << 20, true);
      for (const id of 'abcd') await bus.streams.append({ cluster: 'c', name }, 'x', Buffer.from(id), id);
    }
    const ours = server.blockFiles('c_events_ours');
    const [same, other] = [await ours.read(1, 0), await server.blockFiles('c_events_else').read(1, 0)];
    const events = (data: Buffer, from: number, to: number) =>
      data.subarray((from * data.length) / 4, (to * data.length) / 4);
    let copy = events(same, 0, 2.5);
    const audit = new ReplicaAudit([ours, replicaOf(() => copy)]);
    expect(await audit.findsDivergence()).toBe(false);
    copy = events(same, 1, 2);
    expect(await audit.findsDivergence()).toBe(false);
    copy = Buffer.concat([copy, events(other, 2, 3), events(same, 3, 4)]);
    expect(await audit.findsDivergence()).toBe(true);
  } finally {
    await bus.close();
    await destroy();
  }
});

it('comes to a verdict on any bytes', async () => {
  const record = fc
    .tuple(fc.nat(60), fc.uint8Array({ maxLength: 60, size: 'max' }))
    .map(([length, rest]) => Buffer.from([length, 0, 0, 0, ...rest]));
  const judges = async (records: Buffer[]) => {
    const audit = new ReplicaAudit([replicaOf(() => Buffer.concat(records))]);
    expect(await audit.findsDivergence()).toEqual(expect.any(Boolean));
  };
  await fc.assert(fc.property(fc.array(record), judges), { seed: 1 });
});
