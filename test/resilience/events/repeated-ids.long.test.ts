/** @needs go */
import { expect, it } from '@jest/globals';
import { builtNatsServer } from '../../hosts/harness/nats-server.ts';
import { EventBroker, keyOf } from './event-broker.ts';

it('on nats-server 2.10.27, repeating an event that is not stored yet removes no handled event', async () => {
  const broker = new EventBroker(3, await builtNatsServer('2.10.27'));
  try {
    await broker.start();
    await broker.emit('orders', 5);
    await broker.consume('orders');
    const append = () => broker.bus.streams.append(keyOf('orders'), 'e', Buffer.from('repeated'), 'one-id');
    await Promise.all(Array.from({ length: 10 }, append));
    expect(await broker.unreadable('orders')).toEqual([]);
  } finally {
    await broker.remove();
  }
}, 900_000);
