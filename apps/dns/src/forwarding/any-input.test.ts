import { Readable } from 'node:stream';
import { describe, expect, it } from '@jest/globals';
import { VirtualTime } from '@orrery/runtime';
import packet from 'dns-packet';
import * as fc from 'fast-check';
import { type Query, readQuery } from '../messages/query.ts';
import { writeReply } from '../messages/reply.ts';
import { framed, unframed } from '../messages/tcp-frames.ts';
import { ReplyCache } from './reply-cache.ts';
import { configuredResolvers } from './resolvers.ts';

const runs = { seed: 53, numRuns: 1000 };
const name = 'web.test';
const sound = packet.encode({
  questions: [{ name, type: 'A' }],
  answers: [{ name, type: 'A', ttl: 9, data: '192.0.2.1' }],
});

/** A sound message with some bytes changed, and perhaps its end cut off. */
const damaged = fc
  .tuple(
    fc.array(fc.tuple(fc.nat(sound.length - 1), fc.nat(255)), { maxLength: 3 }),
    fc.integer({ min: 12, max: 4 * sound.length }),
  )
  .map(([changes, length]) => {
    const message = Buffer.from(sound);
    for (const [at, byte] of changes) message[at] = byte;
    return message.subarray(0, length);
  });

describe('whatever comes in', () => {
  it('a query is turned down, or gets a reply that repeats its question', async () => {
    const holds = (message: Buffer) => {
      const query = readQuery(message, 'udp');
      return typeof query === 'number' || writeReply(query, { code: 0 }).includes(query.question, 12);
    };
    await fc.assert(fc.property(damaged, holds), runs);
  });

  it('a reply is kept whole or not at all', async () => {
    const query = readQuery(sound, 'udp') as Query;
    const holds = (reply: Buffer) => {
      const cache = new ReplyCache(new VirtualTime());
      cache.put(query, reply);
      return [undefined, reply.length].includes(cache.get(query)?.length);
    };
    await fc.assert(fc.property(damaged, holds), runs);
  });

  it('messages over TCP are found wherever the stream is cut', async () => {
    const stream = Buffer.concat([framed(sound), framed(sound)]);
    for (let cut = 1; cut < stream.length; cut++) {
      const found: Buffer[] = [];
      for await (const message of unframed(Readable.from([stream.subarray(0, cut), stream.subarray(cut)])))
        found.push(message);
      expect(found).toEqual([sound, sound]);
    }
  });

  it('a ConfigMap gives resolvers or a SyntaxError', async () => {
    const address = fc.oneof(
      fc.ipV4(),
      fc.ipV6(),
      fc.tuple(fc.ipV4(), fc.nat(99_999)).map((parts) => parts.join(':')),
      fc.jsonValue(),
    );
    const holds = (list: unknown) => {
      try {
        const resolvers = configuredResolvers({ stubDomains: JSON.stringify({ test: list }) }).get('test') ?? [];
        return resolvers.every(({ port }) => port > 0 && port < 65_536);
      } catch (error) {
        return error instanceof SyntaxError;
      }
    };
    await fc.assert(fc.property(fc.oneof(fc.array(address, { maxLength: 2 }), fc.jsonValue()), holds), runs);
  });
});
