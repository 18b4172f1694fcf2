import { describe, expect, it } from '@jest/globals';
import { forEachOf, type Producer, pull, streamOf } from './eager-stream.ts';
import { awaited, type Eventually, runTask } from './task.ts';

function streamWith(items: readonly Eventually<number>[]) {
  const log: string[] = [];
  function* produce(): Producer<number> {
    try {
      for (const item of items) yield { value: yield* awaited(item) };
    } finally {
      yield* awaited(Promise.resolve());
      log.push('closed');
    }
  }
  return { stream: streamOf(produce()), log };
}

describe('a stream of a producer', () => {
  it('hands out what is available without a promise', async () => {
    const { stream } = streamWith([1, Promise.resolve(2), 3]);
    expect(pull(stream)).toEqual({ value: 1 });
    await expect(pull(stream)).resolves.toEqual({ value: 2 });
    expect(pull(stream)).toEqual({ value: 3 });
  });

  it.each<[string, (stream: AsyncGenerator<number>) => PromiseLike<unknown>]>([
    ['throw', (stream) => expect(stream.throw(new Error('enough'))).rejects.toThrow('enough')],
    ['disposal', (stream) => stream[Symbol.asyncDispose]()],
  ])('is closed by %s, as an async generator is', async (_, close) => {
    const { stream, log } = streamWith([1, 2]);
    await stream.next();
    await close(stream);
    expect([log, (await stream.next()).done]).toEqual([['closed'], true]);
  });

  it('is an async iterable, and finishes its cleanup when the reader leaves', async () => {
    const { stream, log } = streamWith([1, Promise.resolve(2), 3]);
    const seen: number[] = [];
    for await (const item of stream) if (seen.push(item) === 2) break;
    expect([seen, log]).toEqual([[1, 2], ['closed']]);
    expect((await stream.next()).done).toBe(true);
  });

  it('serves overlapping calls in order', async () => {
    const { stream, log } = streamWith([Promise.resolve(1), Promise.resolve(2), 3]);
    const results = await Promise.all([stream.next(), stream.next(), stream.return?.()]);
    expect(results.map((result) => result?.value)).toEqual([1, 2, undefined]);
    expect(log).toEqual(['closed']);
  });

  it('rejects with the error of its producer, and then ends', async () => {
    const { stream } = streamWith([Promise.reject(new Error('failed')), 2]);
    await expect(stream.next()).rejects.toThrow('failed');
    expect((await stream.next()).done).toBe(true);
  });
});

describe('forEachOf', () => {
  it('reads an async generator to its end', async () => {
    const seen: number[] = [];
    async function* numbers() {
      yield* [1, 2];
    }
    await runTask(forEachOf(numbers(), (item) => void seen.push(item)));
    expect(seen).toEqual([1, 2]);
  });

  it('closes its source when the handler stops or throws', async () => {
    const [stopped, failed] = [streamWith([1, 2]), streamWith([1, 2])];
    await runTask(forEachOf(stopped.stream, () => 'stop'));
    await expect(runTask(forEachOf(failed.stream, () => Promise.reject(new Error('failed'))))).rejects.toThrow(
      'failed',
    );
    expect([stopped.log, failed.log]).toEqual([['closed'], ['closed']]);
  });

  it('closes its source when the stream that it feeds is closed', async () => {
    const { stream, log } = streamWith([1, 2]);
    const doubled = streamOf<number>(
      forEachOf(stream, function* (item) {
        yield { value: 2 * item };
      }),
    );
    expect((await doubled.next()).value).toBe(2);
    await doubled.return?.();
    expect(log).toEqual(['closed']);
  });
});
