/** @needs nats-server */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { headers, type NatsConnection } from '@nats-io/nats-core';
import { connect } from '@nats-io/transport-node';
import type { NatsBus } from '../../libs/bus/src/nats/nats-bus.ts';
import { POSITION_HEADER, VERSION_HEADER } from '../../libs/bus/src/nats/nats-log-conventions.ts';
import { PROTOCOL_VERSION } from '../../libs/bus/src/protocol-version.ts';
import { type NatsTestBus, natsTestBus } from './nats-test-bus.ts';

let server: NatsTestBus;
let bus: NatsBus;
/** Speaks as a service of any version. */
let other: NatsConnection;
const tooFar = PROTOCOL_VERSION + 2;
const refusal = `has protocol version ${tooFar}; version ${PROTOCOL_VERSION} works only with`;

beforeAll(async () => {
  server = await natsTestBus([{ name: 'tester', password: 'secret', publish: ['>'], subscribe: ['>'] }]);
  bus = await server.connect('tester');
  other = await connect({ servers: server.server.address, user: 'tester', pass: 'secret' });
  await bus.serve('echo', ({ data }) => data);
});
afterAll(async () => {
  await Promise.all([bus.close(), other.close()]);
  await server.destroy();
});

function of(version: number | string | undefined, position?: number) {
  const made = headers();
  if (version !== undefined) made.set(VERSION_HEADER, String(version));
  if (position !== undefined) made.set(POSITION_HEADER, String(position));
  return { headers: made, timeout: 5_000 };
}

describe('a service of another version', () => {
  it.each([undefined, PROTOCOL_VERSION - 1, PROTOCOL_VERSION + 1])('is answered when it says %s', async (version) => {
    const answer = await other.request('echo', 'hello', of(version));
    expect([answer.string(), answer.headers?.get(VERSION_HEADER)]).toEqual(['hello', String(PROTOCOL_VERSION)]);
  });

  it.each([tooFar, PROTOCOL_VERSION - 2, 'next'])('is refused when it says %s', async (version) => {
    const answer = await other.request('echo', 'hello', of(version));
    expect(answer.string()).toContain(`a message on echo has protocol version ${version};`);
  });

  it('fails a request with its answer', async () => {
    other.subscribe('far', { callback: (_, message) => void message.respond('unreadable', of(tooFar)) });
    await other.flush();
    await expect(bus.request('far', new Uint8Array())).rejects.toThrow(refusal);
  });

  it('ends the following of a log at its first entry', async () => {
    const log = await bus.log('log', { subjects: ['log.>'], bytesMax: 1 << 24 });
    await log.append({ subject: 'log.a', position: 1, data: new Uint8Array() }, 0);
    await other.request('log.a', 'unreadable', of(tooFar, 2));
    const read = async () => {
      for await (const entry of log.follow({ after: 0, signal: new AbortController().signal }))
        expect(entry.position).toBe(1);
    };
    await expect(read()).rejects.toThrow(`entry 2 of the log log ${refusal}`);
  });
});
