import { awaited, type Eventually, isPending, type Resumable, resume, type Work } from './task.ts';

/** An async iterator that hands out items that have already arrived without a promise, to readers that use `pull`. */
export interface EagerIterator<T> extends AsyncGenerator<T> {
  pull(): Eventually<IteratorResult<T>>;
  return(value?: unknown): Promise<IteratorResult<T>>;
}

/** A `Task` that also yields items, as `{ value }`: the counterpart of an async generator. */
export type Producer<T, Result = void> = Generator<Promise<unknown> | IteratorYieldResult<T>, Result, unknown>;

const ended = { done: true, value: undefined } as const;

/** The next result of any async iterator. */
export function pull<T>(iterator: AsyncIterator<T>): Eventually<IteratorResult<T>> {
  return 'pull' in iterator ? (iterator as EagerIterator<T>).pull() : iterator.next();
}

/** `next` must not throw synchronously. `close` is called when the reader leaves early. */
export function eagerIterator<T>(next: EagerIterator<T>['pull'], close: () => unknown): EagerIterator<T> {
  return new Eager(next, close);
}

class Eager<T> implements EagerIterator<T> {
  constructor(
    readonly pull: EagerIterator<T>['pull'],
    private readonly close: () => unknown,
  ) {}

  next(): Promise<IteratorResult<T>> {
    return Promise.resolve(this.pull());
  }

  async return(): Promise<IteratorResult<T>> {
    await this.close();
    return ended;
  }

  async throw(error: unknown): Promise<never> {
    await this.close();
    throw error;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}

/** The items of a producer, which runs only while it is pulled. As in an async generator, overlapping calls take turns. */
export function streamOf<T>(producer: Producer<T>): EagerIterator<T> {
  return new ProducerRun(producer).iterator;
}

type ProducerStep<T> = ReturnType<Producer<T>['next']>;

/** A producer as a task that ends with its next item. */
class ProducerRun<T> implements Resumable<IteratorResult<T>> {
  readonly iterator = eagerIterator<T>(
    () => this.advance(false),
    () => this.advance(true),
  );
  /** Set while the producer waits. */
  private pending: Promise<unknown> | undefined;
  private isClosing = false;
  private hasWaited = false;

  constructor(private readonly producer: Producer<T>) {}

  next(value?: unknown) {
    return this.step(() => (this.isClosing ? this.close() : this.producer.next(value)));
  }

  throw(error: unknown) {
    return this.step(() => this.producer.throw(error));
  }

  private advance(closes: boolean): Eventually<IteratorResult<T>> {
    if (this.pending !== undefined) {
      const again = () => this.advance(closes);
      return this.pending.then(again, again);
    }
    this.isClosing = closes;
    this.hasWaited = false;
    const result = resume(this);
    if (this.hasWaited && isPending(result)) this.pending = result;
    return result;
  }

  private close(): ProducerStep<T> {
    this.isClosing = false;
    return this.producer.return();
  }

  private step(take: () => ProducerStep<T>): ReturnType<Resumable<IteratorResult<T>>['next']> {
    const { pending } = this;
    this.pending = undefined;
    const { done, value } = take();
    if (done) return { done: true, value: ended };
    if (!isPending(value)) return { done: true, value };
    this.pending = pending;
    this.hasWaited = true;
    return { done: false, value };
  }
}

// biome-ignore lint/suspicious/noConfusingVoidType: most handlers return nothing
type Verdict = 'stop' | void;

/** `for await` in a task or producer. `handle` returns `'stop'` to leave the loop. */
export function* forEachOf<T, Yielded = never>(
  source: AsyncIterable<T>,
  handle: (item: T) => Work<Verdict> | Generator<Yielded, Verdict, unknown>,
): Generator<Yielded | Promise<unknown>, void, unknown> {
  const iterator = source[Symbol.asyncIterator]();
  for (;;) {
    const next = yield* awaited(pull(iterator));
    if (next.done) return;
    let isLeaving = true;
    try {
      isLeaving = (yield* awaited(handle(next.value) as Work<Verdict>)) === 'stop';
      if (isLeaving) return;
    } finally {
      if (isLeaving) yield* awaited(iterator.return?.());
    }
  }
}
