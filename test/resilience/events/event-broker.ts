import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { NatsBus, StreamProducer, Subjects } from '@orrery/bus';
import { MemoryLogger, systemHost, systemProcesses } from '@orrery/runtime';
import { RevisionHistory } from '@orrery/service';
import { freePort } from '@orrery/testing';
import type { BrokerUnit } from '../../../libs/nats-server/src/broker/broker-unit.ts';
import { NatsBroker } from '../../../libs/nats-server/src/broker/nats-broker.ts';

/** A limit for "never": several repairs in a row, with their backoffs, on a busy host. */
const recoveryMaxMs = 240_000;
const ackWaitMs = 2_000;

/** The launcher's NATS servers without the rest of a cluster, and a client that remembers which events were acknowledged and delivered. */
export class EventBroker {
  readonly logger = new MemoryLogger();
  readonly host = systemHost({ dataFolder: '.', logger: this.logger });
  readonly root = mkdtempSync(join(tmpdir(), 'orrery-events-'));
  /** By stream: the data of the acknowledged events that its consumer has not been given. */
  private readonly undelivered = new Map<string, Set<string>>();
  /** By stream: the data of all acknowledged events. */
  private readonly stored = new Map<string, string[]>();
  private running: { broker: NatsBroker; bus: NatsBus } | undefined;
  private routePorts: number[] | undefined;

  /** `binaries`: a directory with a `nats-server`, in place of the one on `PATH`. */
  constructor(
    private readonly serverCount: 1 | 3,
    private readonly binaries?: string,
  ) {}

  get broker(): NatsBroker {
    return this.parts.broker;
  }

  get bus(): NatsBus {
    return this.parts.bus;
  }

  get units(): readonly BrokerUnit[] {
    return this.broker.units;
  }

  async start(): Promise<void> {
    if (this.serverCount > 1) this.routePorts ??= [await freePort(), await freePort(), await freePort()];
    const env = { PATH: [this.binaries ?? [], process.env.PATH].flat().join(':') };
    const broker = new NatsBroker({
      subjects: new Subjects('orrery'),
      folder: this.root,
      users: (password) => [{ name: 'tester', password: password('tester'), publish: ['>'], subscribe: ['>'] }],
      certificates: undefined,
      routePorts: this.routePorts,
      declared: [keyOf('orders')],
      predecessor: undefined,
      host: this.host,
      childProcesses: {
        run: (command, args, options) => systemProcesses.run(command, args, { ...options, env }),
        spawn: (command, args, options) => systemProcesses.spawn(command, args, { ...options, env }),
      },
      revisions: new RevisionHistory(this.host.clock),
      storageRevision: async () => undefined,
      onProcess: async () => undefined,
    });
    await broker.start();
    this.running = { broker, bus: await NatsBus.connect({ ...this.host, ...broker.credentials('tester') }) };
  }

  async stop(): Promise<void> {
    await this.running?.bus.close();
    await this.running?.broker.stop();
    this.running = undefined;
  }

  async remove(): Promise<void> {
    await this.stop();
    rmSync(this.root, { recursive: true });
  }

  /** The server's `store_dir`. */
  folderOf({ instance }: Pick<BrokerUnit, 'instance'>): string {
    return join(this.root, this.serverCount > 1 ? instance : '', 'jetstream');
  }

  keptDirectories(unit: BrokerUnit): string[] {
    const folder = this.folderOf(unit);
    return existsSync(folder) ? readdirSync(folder).filter((name) => name.startsWith('damaged-')) : [];
  }

  /** Also creates the stream and its consumer. */
  async emit(name: string, count: number, { eventBytes = 0, bytesMax = 1 << 20 } = {}): Promise<void> {
    const key = keyOf(name);
    const producer = new StreamProducer(this.bus.streams, this.host, key, bytesMax);
    const [stored = [], undelivered = new Set<string>()] = [this.stored.get(name), this.undelivered.get(name)];
    if (!this.stored.has(name))
      await this.until(`${name} has a consumer`, async () => {
        await this.bus.streams.ensure(key, bytesMax, true);
        await this.bus.streams.ensureConsumer(key, ackWaitMs);
        return true;
      });
    this.stored.set(name, stored);
    this.undelivered.set(name, undelivered);
    for (let emitted = 0; emitted < count; emitted++) {
      const data = `${name}-${stored.length + 1}`;
      await this.until(
        `${data} is stored`,
        async () => (await producer.append('e', Buffer.from(data.padEnd(eventBytes)))) > 0,
      );
      stored.push(data);
      undelivered.add(data);
    }
  }

  /** Until no more than `left` acknowledged events are undelivered. */
  async consume(name: string, left = 0): Promise<void> {
    const undelivered = this.undelivered.get(name) ?? new Set();
    await this.until(`the events of ${name} are delivered`, async () => {
      while (undelivered.size > left) {
        const delivery = await this.bus.streams.next(keyOf(name), new AbortController().signal);
        if (!delivery) throw new Error(`never got ${[...undelivered].join(' ')}`);
        undelivered.delete(Buffer.from(delivery.data).toString().trim());
        await this.bus.request(delivery.receipt, Buffer.from('+ACK'), { timeoutMs: ackWaitMs });
      }
      return true;
    });
  }

  /** The acknowledged events that the stream's leader does not return. */
  async unreadable(name: string): Promise<string[]> {
    let readable = new Set<string>();
    // A repair may still be restarting the leader.
    await this.until(`${name} is read`, async () => {
      const events = await this.bus.streams.read(keyOf(name), 0, Number.MAX_SAFE_INTEGER);
      readable = new Set(events.map(({ data }) => Buffer.from(data).toString().trim()));
      return true;
    });
    return (this.stored.get(name) ?? []).filter((data) => !readable.has(data));
  }

  /** Makes that server serve the stream and its consumer, so that its own copy is read. */
  async lead(name: string, { instance }: BrokerUnit): Promise<void> {
    for (const [kind, subject] of [
      ['STREAM', `c_events_${name}`],
      ['CONSUMER', `c_events_${name}.billing`],
    ])
      await this.until(`${instance} leads ${subject}`, async () => {
        const leader = (await this.call(`${kind}.INFO.${subject}`)).cluster?.leader;
        if (leader && leader !== instance) await this.call(`${kind}.LEADER.STEPDOWN.${subject}`);
        return leader === instance;
      });
  }

  /** Each server's message in `orrery status`; empty for one that is healthy. */
  async messages(): Promise<string[]> {
    const statuses = await Promise.all(this.units.map((unit) => unit.status()));
    return statuses.map(({ healthy, message, state }) => message || (healthy ? '' : state));
  }

  untilHealthy(): Promise<void> {
    return this.until('all servers are healthy', async () => (await this.messages()).join('') === '');
  }

  /** What the launcher has logged, apart from the servers' own errors. */
  private log(): string[] {
    return this.logger.lines
      .filter(({ level, message }) => level !== 'debug' && message !== 'nats-server reports an error')
      .map(
        ({ message, fields }) =>
          `${message} ${JSON.stringify(fields, (_, value) => (value instanceof Error ? value.message : value))}`,
      );
  }

  /** An error counts as false: a server may be restarting. */
  async until(what: string, condition: () => Promise<boolean>): Promise<void> {
    const { clock, timers } = this.host;
    let cause: unknown;
    for (const deadline = clock.monotonic() + recoveryMaxMs; clock.monotonic() < deadline; await timers.sleep(200)) {
      try {
        if (await condition()) return;
      } catch (error) {
        cause = error;
      }
    }
    const details = [cause, ...(await this.messages()), ...this.log().slice(-40)];
    throw new Error(`not within ${recoveryMaxMs} ms: ${what}\n${details.join('\n')}`);
  }

  private async call(subject: string): Promise<{ cluster?: { leader?: string } }> {
    const response = await this.bus.request(`$JS.API.${subject}`, new Uint8Array(), { timeoutMs: 1_500 });
    return JSON.parse(Buffer.from(response).toString());
  }

  private get parts() {
    if (!this.running) throw new Error('the broker has not been started');
    return this.running;
  }
}

export function keyOf(name: string) {
  return { cluster: 'c', name, consumer: 'billing' };
}
