import { type Bus, type Log, type LogEntry, type ServeOptions, type StreamHandler, streamsThrough } from '@orrery/bus';
import type { ApiTransport } from '@orrery/client';
import { type Disk, type DiskFile, eagerIterator, holdTime, isPending, pull } from '@orrery/runtime';
import { BusMetrics } from '../metrics/bus-metrics.ts';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { RegistryLogMetrics } from '../metrics/registry-log-metrics.ts';
import type { ServiceContext } from '../service.ts';
import type { Symptoms } from '../symptoms/symptoms.ts';
import { TrafficCounter } from '../traffic/traffic-counter.ts';
import type { DataCopy } from './disk-corruption.ts';
import type { Injector } from './fault-effects.ts';
import type { FaultHooks } from './fault-hooks.ts';
import type { FaultOrders } from './fault-orders.ts';
import type { FaultyFollower } from './faulty-follower.ts';
import { httpsSeam } from './https-seam.ts';

/**
 * The places where faults enter a service: its bus, disk and clock. Each asks whether `hooks` is set, and otherwise passes the call on. The code of the faults
 * is loaded with the first order. The bus is measured here too, as the service sees it: with its faults.
 */
export class FaultSeams {
  /** Set while a fault is active. */
  hooks: FaultHooks | undefined;
  /** Of a container runtime. */
  podInjector: Injector | undefined;
  /** Of a storage member. */
  copy: DataCopy | undefined;
  /** What the service gets in place of the plain context. */
  readonly context: ServiceContext;
  readonly traffic = new TrafficCounter();
  readonly metrics = new MetricsRegistry();
  private readonly busMetrics: BusMetrics;
  private readonly logMetrics: RegistryLogMetrics;
  private readonly forgetReconnects: () => void;
  private orders: Promise<FaultOrders> | undefined;

  /** `config` is the service's own. */
  constructor(
    readonly plain: ServiceContext,
    readonly config: unknown,
    readonly symptoms?: Symptoms,
  ) {
    const { bus, host } = plain;
    const { clock } = host;
    const now = () => (this.hooks ? clock.now() + this.hooks.clockOffset() : clock.now());
    const skewed = {
      now,
      monotonic: clock.monotonic.bind(clock),
      get isPaused() {
        return clock.isPaused ?? false;
      },
    };
    this.busMetrics = new BusMetrics(this.metrics, clock);
    this.logMetrics = new RegistryLogMetrics(this.metrics, clock, bus, this.traffic);
    this.forgetReconnects = bus.onReconnect(() => this.busMetrics.reconnects.add());
    // The kubeconfig of any other service may be of another cluster.
    const isOfNode = (config as { nodeName?: unknown } | undefined)?.nodeName === plain.instance;
    this.context = {
      ...plain,
      ...(isOfNode && {
        httpsSeam: (https: Required<ApiTransport>) =>
          httpsSeam(
            https,
            () => this.hooks?.https,
            () => this.traffic.countSent(plain.subjects.api('https')),
          ),
      }),
      metrics: this.metrics,
      apiObserver: symptoms?.observer,
      faults: () => this.hooks?.faults,
      injectsPodFaults: (injector) => {
        this.podInjector = injector;
      },
      keepsCopy: (copy) => {
        this.copy = copy;
      },
      bus: this.busOn(bus),
      host: { ...host, clock: skewed, disk: this.diskOn(host.disk) },
    };
  }

  /** Carries out an `orrery.chaos.v1.Request`. */
  async answer(request: Uint8Array): Promise<Uint8Array> {
    this.orders ??= holdTime(
      this.plain.host.timers,
      import('./fault-orders.ts').then(({ FaultOrders }) => new FaultOrders(this)),
    );
    return (await this.orders).answer(request);
  }

  /** Ends all faults and refuses further ones, so that `stop` can end the service in good order. */
  async close(stop: () => Promise<void>): Promise<void> {
    this.forgetReconnects();
    if (this.orders) await (await this.orders).close();
    await stop();
  }

  private busOn(bus: Bus): Bus {
    const { busMetrics } = this;
    const sender = (subject: string) => {
      this.traffic.countSent(subject);
      return this.hooks?.bus ?? bus;
    };
    // A consumer may have begun to wait before the fault did.
    const crossing = async <T>(call: () => Promise<T>): Promise<T> => {
      if (this.hooks) return this.hooks.bus.askBroker('JetStream', call);
      return call().then((result) => this.hooks?.bus.askBroker('JetStream', async () => result) ?? result);
    };
    return {
      get streams() {
        return streamsThrough(bus.streams, crossing);
      },
      // A fault may be holding back entries that the connection has received.
      consumedPosition: () => (this.hooks ? undefined : bus.consumedPosition?.()),
      publish: (subject, data) => {
        busMetrics.countPublished(subject);
        sender(subject).publish(subject, data);
      },
      request: (subject, data, options) =>
        busMetrics.request(subject, () => sender(subject).request(subject, data, options)),
      requestMany: (subject, data, options) =>
        busMetrics.stream(subject, sender(subject).requestMany(subject, data, options)),
      subscribe: (subject, handler, options) =>
        bus.subscribe(subject, (got) => (this.hooks ? this.hooks.bus.deliver(got, handler) : handler(got)), options),
      serve: (subject, handler, options) =>
        bus.serve(subject, (got) => (this.hooks ? this.hooks.bus.answer(got, handler) : handler(got)), options),
      serveMany: (subject, handler, options) =>
        bus.serveMany(subject, this.streamHandlerOn(subject, handler), this.rollCallsOn(options)),
      log: async (name, options) => this.logOn(await bus.log(name, options), name),
      onReconnect: (listener) => bus.onReconnect(listener),
      flush: () => bus.flush(),
      close: () => bus.close(),
    };
  }

  private streamHandlerOn(subject: string, handler: StreamHandler): StreamHandler {
    const { symptoms } = this;
    const faulty: StreamHandler = (got, signal) =>
      this.hooks ? this.hooks.bus.stream(got, signal, handler) : handler(got, signal);
    if (!symptoms || subject !== this.plain.subjects.apiOfAll()) return faulty;
    return (got, signal) => symptoms.responding(got.data, faulty(got, signal));
  }

  private rollCallsOn(options: ServeOptions | undefined): ServeOptions | undefined {
    const own = options?.isWell;
    if (!own) return options;
    const isWell = () => !this.symptoms?.respondsBadly && own();
    return { ...options, isWell: () => (this.hooks ? this.hooks.bus.rollCall(isWell) : isWell()) };
  }

  private logOn(log: Log, name: string): Log {
    const metrics = name === this.plain.subjects.registryLog() ? this.logMetrics : undefined;
    const ask = <T>(work: () => Promise<T>) => (this.hooks ? this.hooks.bus.askBroker(name, work) : work());
    return {
      append: (entry, previous) => {
        this.traffic.appended += 1;
        metrics?.appending(entry);
        return this.hooks ? ask(() => log.append(entry, previous)) : log.append(entry, previous);
      },
      lastPosition: () => ask(() => log.lastPosition()),
      firstPosition: () => ask(() => log.firstPosition()),
      entryAt: (position) => ask(() => log.entryAt(position)),
      follow: (options) => ({
        [Symbol.asyncIterator]: () => this.followerOn(log.follow(options), options.signal, metrics),
      }),
    };
  }

  /** A follower waits for its next entry long before a fault begins, so the entry is looked at when it comes. */
  private followerOn(
    source: AsyncIterable<LogEntry>,
    signal: AbortSignal,
    metrics: RegistryLogMetrics | undefined,
  ): AsyncIterator<LogEntry> {
    const entries = source[Symbol.asyncIterator]();
    let faulty: FaultyFollower | undefined;
    const counted = (result: IteratorResult<LogEntry>) => {
      if (result.done) return result;
      this.traffic.consumed += 1;
      const lateBy = metrics?.consumed(result.value);
      this.symptoms?.consumed(lateBy);
      return result;
    };
    const failed = (error: unknown): never => {
      metrics?.consumerFailed(error);
      this.symptoms?.consumerFailed(error);
      throw error;
    };
    const arrived = (result: IteratorResult<LogEntry>) => {
      if (this.hooks === undefined) return counted(result);
      faulty = this.hooks.follower(result, entries, signal);
      return faulty.next().then(counted, failed);
    };
    const next = () => {
      if (faulty) return faulty.next().then(counted, failed);
      const result = pull(entries);
      return isPending(result) ? result.then(arrived, failed) : arrived(result);
    };
    return eagerIterator(next, () => (faulty ?? entries).return?.());
  }

  private diskOn(disk: Disk): Disk {
    return {
      open: async (path) => this.fileOn(await disk.open(path), path),
      readFile: (path) => disk.readFile(path),
      writeFile: (path, data) => this.write('durable', path, () => disk.writeFile(path, data)),
      rename: (from, to) => disk.rename(from, to),
      list: (path) => disk.list(path),
      remove: (path) => disk.remove(path),
      ...(disk.removeUnfinished && { removeUnfinished: disk.removeUnfinished.bind(disk) }),
    };
  }

  private fileOn(file: DiskFile, path: string): DiskFile {
    return {
      get size() {
        return file.size;
      },
      append: (data) => this.write('append', path, () => file.append(data)),
      writeDurably: (offset, data) =>
        this.observed(
          this.hooks ? this.hooks.disk.writeDurably(file, path, offset, data) : file.writeDurably(offset, data),
        ),
      overwrite: (offset, data) => file.overwrite?.(offset, data),
      allocate: (size) => this.write('durable', path, () => file.allocate(size)),
      sync: () => this.write('sync', path, () => file.sync()),
      read: (offset, length) => file.read(offset, length),
      truncate: (size) => file.truncate(size),
      close: () => file.close(),
    };
  }

  private write(kind: 'append' | 'sync' | 'durable', path: string, work: () => Promise<void>): Promise<void> {
    return this.observed(this.hooks ? this.hooks.disk.write(kind, path, work) : work());
  }

  private observed(write: Promise<void>): Promise<void> {
    return this.symptoms?.writing(write) ?? write;
  }
}
