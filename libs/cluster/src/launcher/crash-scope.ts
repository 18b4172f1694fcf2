import { AsyncLocalStorage } from 'node:async_hooks';
import type { Bus } from '@orrery/bus';
import type { Logger } from '@orrery/runtime';
import { onUncaughtError } from '@orrery/service';

const scopes = new AsyncLocalStorage<CrashScope>();

/** Marks the asynchronous work of one service in a shared process, so that an uncaught error crashes that service alone. */
export class CrashScope {
  constructor(readonly crash: (error: unknown) => void) {}

  /** From now on, an uncaught error of this process crashes its scope, or is logged. */
  static catchErrors(logger: Logger): void {
    const outside = (error: unknown) => logger.error('uncaught error outside of any service', { error });
    onUncaughtError(logger, (error) => (scopes.getStore()?.crash ?? outside)(error));
  }

  /** `work`, and all timers, promises and sockets that it makes, belong to the scope. */
  run<T>(work: () => T): T {
    return scopes.run(this, work);
  }

  /** The same connection with its handlers in the scope: within one process they would otherwise run in their caller's. */
  around(bus: Bus): Bus {
    return {
      subscribe: (subject, handler, options) => bus.subscribe(subject, (got) => this.run(() => handler(got)), options),
      serve: (subject, handler, options) => bus.serve(subject, (got) => this.run(() => handler(got)), options),
      serveMany: (subject, handler, options) =>
        bus.serveMany(subject, (got, signal) => this.iterated(this.run(() => handler(got, signal))), options),
      publish: bus.publish.bind(bus),
      request: bus.request.bind(bus),
      requestMany: bus.requestMany.bind(bus),
      log: bus.log.bind(bus),
      streams: bus.streams,
      consumedPosition: () => bus.consumedPosition?.(),
      onReconnect: bus.onReconnect.bind(bus),
      flush: bus.flush.bind(bus),
      close: bus.close.bind(bus),
    };
  }

  /** A generator runs in the scope of whoever asks for its next value. */
  private iterated<T>(values: AsyncIterable<T>): AsyncIterable<T> {
    return {
      [Symbol.asyncIterator]: () => {
        const iterator = values[Symbol.asyncIterator]();
        return {
          next: () => this.run(() => iterator.next()),
          return: async () => (await this.run(() => iterator.return?.())) ?? { done: true, value: undefined },
        };
      },
    };
  }
}
