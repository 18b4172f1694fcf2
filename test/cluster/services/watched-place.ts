import type { Bus, Log, Subscription } from '@orrery/bus';
import type { Disk, DiskFile, Host, Timer, Timers } from '@orrery/runtime';

/** The fault that a place was asked for. */
export class PlantedError extends Error {
  override readonly name = 'PlantedError';
}

/** A service's host and bus, which count its steps into the world, do something at one of them, and know what the service holds open. */
export class WatchedPlace {
  readonly host: Host;
  readonly bus: Bus;
  /** The steps so far: calls that may fail. */
  steps = 0;
  private readonly held = new Set<{ readonly name: string }>();

  /** `onStep` is called with the number of each step before it is taken; what it throws is what the step fails with. */
  constructor(
    host: Host,
    bus: Bus,
    private readonly onStep: (step: number) => void,
  ) {
    this.host = { ...host, timers: this.timersOf(host.timers), disk: this.diskOf(host.disk) };
    this.bus = this.busOf(bus);
  }

  /** Timers, subscriptions, requests, followed logs and files that nobody has ended. */
  get open(): string[] {
    return [...this.held].map(({ name }) => name);
  }

  private hold(name: string): () => void {
    const held = { name };
    this.held.add(held);
    return () => void this.held.delete(held);
  }

  private step(): void {
    this.steps += 1;
    this.onStep(this.steps);
  }

  private timersOf(timers: Timers): Timers {
    const timer = (made: Timer, release: () => void): Timer => ({
      cancel: () => {
        release();
        made.cancel();
      },
    });
    return replaced(timers, {
      after: (delay, callback) => {
        const release = this.hold(`timer of ${delay} ms`);
        const fire = (): void => {
          release();
          callback();
        };
        return timer(timers.after(delay, fire), release);
      },
      every: (interval, callback) => timer(timers.every(interval, callback), this.hold(`timer every ${interval} ms`)),
      sleep: (delay, signal) => timers.sleep(delay, signal).finally(this.hold(`sleep of ${delay} ms`)),
    });
  }

  private busOf(bus: Bus): Bus {
    const subscription = async (subject: string, make: () => Promise<Subscription>): Promise<Subscription> => {
      this.step();
      const made = await make();
      const release = this.hold(`subscription to ${subject}`);
      return {
        stop: async () => {
          await made.stop();
          release();
        },
      };
    };
    return replaced(bus, {
      subscribe: (subject, ...rest) => subscription(subject, () => bus.subscribe(subject, ...rest)),
      serve: (subject, ...rest) => subscription(subject, () => bus.serve(subject, ...rest)),
      serveMany: (subject, ...rest) => subscription(subject, () => bus.serveMany(subject, ...rest)),
      request: async (subject, ...rest) => {
        this.step();
        return bus.request(subject, ...rest).finally(this.hold(`request to ${subject}`));
      },
      requestMany: (subject, ...rest) => {
        const take = (): AsyncIterable<Uint8Array> => {
          this.step();
          return bus.requestMany(subject, ...rest);
        };
        return this.heldWhileRead(`request to ${subject}`, take);
      },
      log: async (name, options) => {
        this.step();
        return this.logOf(await bus.log(name, options));
      },
      onReconnect: (listener) => {
        const forget = bus.onReconnect(listener);
        const release = this.hold('listener for a new connection');
        return () => {
          forget();
          release();
        };
      },
    });
  }

  private logOf(log: Log): Log {
    return replaced(log, { follow: (options) => this.heldWhileRead('followed log', () => log.follow(options)) });
  }

  private async *heldWhileRead<T>(name: string, read: () => AsyncIterable<T>): AsyncGenerator<T> {
    const release = this.hold(name);
    try {
      yield* read();
    } finally {
      release();
    }
  }

  private diskOf(disk: Disk): Disk {
    const stepped =
      <Args extends unknown[], R>(call: (...args: Args) => Promise<R>) =>
      async (...args: Args): Promise<R> => {
        this.step();
        return call.apply(disk, args);
      };
    return {
      open: async (path) => {
        this.step();
        return this.fileOf(path, await disk.open(path));
      },
      readFile: stepped(disk.readFile),
      writeFile: stepped(disk.writeFile),
      rename: stepped(disk.rename),
      list: stepped(disk.list),
      remove: stepped(disk.remove),
    };
  }

  private fileOf(path: string, file: DiskFile): DiskFile {
    const release = this.hold(`file ${path}`);
    return replaced(file, {
      close: async () => {
        release();
        await file.close();
      },
    });
  }
}

/** `original` but for some methods; still an instance of its class. */
function replaced<T extends object>(original: T, methods: Partial<T>): T {
  return new Proxy(original, {
    get: (target, name) => {
      const own = methods[name as keyof T];
      if (own !== undefined) return own;
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}
