import { type Bus, type Log, streamsThrough } from '@orrery/bus';
import { eagerIterator, type Life, pull } from '@orrery/runtime';

/** A connection that ends with its process: a dead one says nothing, and no answer reaches it, nor the news that the connection is gone. */
export function mortalBus(bus: Bus, life: Life): Bus {
  life.onEnd(() => void bus.close());
  return {
    publish: (subject, data) => {
      if (!life.isOver) bus.publish(subject, data);
    },
    subscribe: (subject, handler, options) => life.ask(() => bus.subscribe(subject, handler, options)),
    request: (subject, data, options) => life.ask(() => bus.request(subject, data, options)),
    requestMany: (subject, data, options) => mortalStream(bus.requestMany(subject, data, options), life),
    serve: (subject, handler, options) => life.ask(() => bus.serve(subject, handler, options)),
    serveMany: (subject, handler, options) => life.ask(() => bus.serveMany(subject, handler, options)),
    log: async (name, options) => mortalLog(await life.ask(() => bus.log(name, options)), life),
    get streams() {
      return streamsThrough(bus.streams, (call) => life.ask(call));
    },
    consumedPosition: () => bus.consumedPosition?.(),
    onReconnect: (listener) => bus.onReconnect(() => life.run(listener)),
    flush: () => life.ask(() => bus.flush()),
    close: () => life.ask(() => bus.close()),
  };
}

function mortalLog(log: Log, life: Life): Log {
  return {
    append: (entry, previous) => life.ask(() => log.append(entry, previous)),
    lastPosition: () => life.ask(() => log.lastPosition()),
    firstPosition: () => life.ask(() => log.firstPosition()),
    entryAt: (position) => life.ask(() => log.entryAt(position)),
    follow: (options) => mortalStream(log.follow(options), life),
  };
}

function mortalStream<T>(stream: AsyncIterable<T>, life: Life): AsyncIterable<T> {
  return {
    [Symbol.asyncIterator]: () => {
      const items = stream[Symbol.asyncIterator]();
      return eagerIterator(
        () => life.askEagerly(() => pull(items)),
        () => life.ask(async () => items.return?.()),
      );
    },
  };
}
