import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { Backlog, ByteQueue } from './byte-queue.ts';

describe('ByteQueue', () => {
  const mebibytes = (count: number) => new Uint8Array(count * 1024 * 1024);

  /** The returned function reports whether the push has resolved, once all pending promise work is done. */
  const pushing = (queue: ByteQueue, bytes: Uint8Array) => {
    let isAccepted = false;
    void queue.push(bytes).then(() => {
      isAccepted = true;
    });
    return async () => {
      await setImmediate();
      return isAccepted;
    };
  };

  /** With 16 mebibytes and a bit waiting. */
  const fullQueue = async () => {
    const queue = new ByteQueue();
    await queue.push(mebibytes(16));
    const isAccepted = pushing(queue, Uint8Array.of(1));
    expect(await isAccepted()).toBe(false);
    return { queue, isAccepted };
  };

  it('holds the sender up until somebody reads', async () => {
    const { queue, isAccepted } = await fullQueue();
    const { value } = await queue[Symbol.asyncIterator]().next();
    expect(value.length).toBe(16 * 1024 * 1024);
    expect(await isAccepted()).toBe(true);
  });

  it('lets the sender go when the reader leaves', async () => {
    const { queue, isAccepted } = await fullQueue();
    for await (const _chunk of queue) break;
    expect(await isAccepted()).toBe(true);
    expect(await pushing(queue, mebibytes(20))()).toBe(true);
    expect((await queue[Symbol.asyncIterator]().next()).done).toBe(true);
  });

  it('shares the room with the other streams of its connection', async () => {
    const backlog = new Backlog();
    const [read, unread] = [new ByteQueue(backlog), new ByteQueue(backlog)];
    await unread.push(mebibytes(15));
    await read.push(mebibytes(1));
    const isAccepted = pushing(read, mebibytes(1));
    expect(await isAccepted()).toBe(false);
    unread.discard();
    expect(await isAccepted()).toBe(true);
    expect(await pushing(read, mebibytes(14))()).toBe(true);
    expect(await pushing(read, Uint8Array.of(1))()).toBe(false);
  });
});
