import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it } from '@jest/globals';
import { MemoryLogger, SystemTimers, systemRandom } from '@orrery/runtime';
import { BrokerUnreachableError } from '../bus-errors.ts';
import { dial } from './nats-dial.ts';

it('logs once, before its first retry, that the broker is unreachable', async () => {
  const logger = new MemoryLogger();
  const linesAtAttempt: number[] = [];
  const server = createServer((socket) => {
    linesAtAttempt.push(logger.lines.length);
    socket.resetAndDestroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const servers = [`127.0.0.1:${(server.address() as AddressInfo).port}`];
  // Each attempt takes ten seconds by this clock.
  const clock = { now: () => 0, monotonic: () => linesAtAttempt.length * 10_000 };
  const host = { clock, logger, timers: new SystemTimers(), random: systemRandom };

  const dialed = dial({ servers, user: 'scheduler', password: '', ...host }).finally(() => server.close());
  await expect(dialed).rejects.toThrow(BrokerUnreachableError);
  expect(linesAtAttempt.slice(1)).toEqual([1, 1]);
  expect(logger.lines).toMatchObject([{ level: 'warn', message: 'broker unreachable, retrying', fields: { servers } }]);
});
