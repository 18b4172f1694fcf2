/** @needs nats-server */
import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import type { BrokerUnit } from '../../../libs/nats-server/src/broker/broker-unit.ts';
import { campaignSeed } from '../storage/campaign-size.ts';
import { planDamage, runDamage } from './damage-campaign.ts';
import { EventBroker, keyOf } from './event-broker.ts';

jest.setTimeout(600_000);

it('every acknowledged event is delivered after one of three servers has been damaged', async () => {
  await runDamage(planDamage(campaignSeed()));
});

describe('the files of a stream [long]', () => {
  let broker: EventBroker;
  afterEach(() => broker.remove());

  function start(servers: 1 | 3): Promise<void> {
    broker = new EventBroker(servers);
    return broker.start();
  }

  const blocksOf = (unit: BrokerUnit) => join(broker.folderOf(unit), 'jetstream/$G/streams/c_events_orders/msgs');

  function damage(unit: BrokerUnit, event: string): void {
    const block = join(blocksOf(unit), '1.blk');
    const data = readFileSync(block);
    data.write('!', data.indexOf(event));
    writeFileSync(block, data);
  }

  it('that are damaged on all servers lose only the event that none has, which is reported until it is acknowledged', async () => {
    await start(3);
    await broker.emit('orders', 6);
    const { units } = broker;
    await broker.until('all servers have the events', async () =>
      units.every((unit) => readFileSync(join(blocksOf(unit), '1.blk')).includes('orders-6')),
    );
    await broker.stop();
    for (const [index, unit] of units.entries()) for (const number of [1 + index, 5]) damage(unit, `orders-${number}`);
    await broker.start();
    await broker.consume('orders', 1);
    expect(await broker.unreadable('orders')).toEqual(['orders-5']);
    for (const unit of units) expect(broker.keptDirectories(unit)).not.toEqual([]);

    await broker.stop();
    await broker.start();
    expect((await broker.messages())[0]).toContain('the stream orders has lost events from #5 to #5;');
    expect(await broker.broker.events.known.acknowledgeLoss('orders')).toEqual([{ from: 5, to: 5 }]);
    await broker.untilHealthy();
  });

  it('that lack their first block lose its unacknowledged events', async () => {
    await start(1);
    await broker.emit('orders', 30, { eventBytes: 3_000, bytesMax: 120_000 });
    await broker.consume('orders', 28);
    const [unit] = broker.units as [BrokerUnit];
    await broker.stop();
    expect(readdirSync(blocksOf(unit))).toContain('2.blk');
    rmSync(join(blocksOf(unit), '1.blk'));
    await broker.start();
    const lost = (await broker.unreadable('orders')).length;
    expect((await broker.messages())[0]).toContain(`has lost events from #3 to #${lost};`);
  });

  it('are not damaged by making room, a purge, deleted dead letters or a power failure', async () => {
    await start(1);
    const [unit] = broker.units as [BrokerUnit];
    await broker.emit('billing-dead', 3);
    for (let round = 0; round < 3; round++) {
      await broker.emit('orders', 20, { eventBytes: 3_000, bytesMax: 120_000 });
      // The purge finds a backlog.
      await broker.consume('orders', round === 2 ? 5 : 0);
      await broker.bus.streams.deleteEvent(keyOf('billing-dead'), 3 - round);
      await broker.broker.events.copies.get(unit.instance)?.scrub();
    }
    await unit.server.kill();
    const [newest = ''] = readdirSync(blocksOf(unit))
      .filter((name) => name.endsWith('.blk'))
      .sort()
      .slice(-1);
    appendFileSync(join(blocksOf(unit), newest), Buffer.alloc(100));
    await unit.start();
    await broker.until('the stream is purged', async () =>
      String(Buffer.from(await broker.bus.request('$JS.API.STREAM.PURGE.c_events_orders', new Uint8Array()))).includes(
        '"success":true',
      ),
    );
    await broker.stop();
    await broker.start();
    expect([await broker.messages(), broker.keptDirectories(unit)]).toEqual([[''], []]);
  });
});
