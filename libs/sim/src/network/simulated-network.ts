import { MemoryBroker, SubjectTree, subjectToken, type WireHeaders, type WireMessage } from '@orrery/bus';
import type { Life, Logger, Milliseconds, Random, VirtualTime } from '@orrery/runtime';
import { arrivals, CALM, delay, type LinkWeather } from './link-weather.ts';
import { SimulatedBus } from './simulated-bus.ts';
import { SimulatedWire } from './simulated-wire.ts';

export interface NetworkReceiver {
  readonly node: string;
  readonly subject: string;
  readonly queue: string | undefined;
  readonly deliver: (message: WireMessage) => void;
}

/** A message as it leaves its sender, for those who watch the wire. */
export interface Sent {
  readonly from: string;
  readonly subject: string;
  readonly data: Uint8Array;
}

export interface SimulatedNetworkParts {
  readonly time: VirtualTime;
  readonly random: Random;
  /** Sees all messages that members and clients send, also those that get lost. */
  readonly watch?: (sent: Sent) => void;
  /** Called just before a machine gets a message, in the same turn. */
  readonly beforeDelivery?: (node: string) => void;
}

interface Stall {
  readonly begins: (sent: Sent) => boolean;
  /** `undefined` until it has begun. */
  held?: (() => void)[];
}

const NO_HEADERS: WireHeaders = {};
const NOTHING = new Uint8Array(0);

/**
 * Machines that talk by messages: each ordered pair of them is a link that delays, loses, repeats, reorders, or is cut. Harsher than a real broker,
 * which keeps the order of one publisher, here true of answers only; what works here works there. Logs stand on one more machine, the broker.
 */
export class SimulatedNetwork {
  weather: LinkWeather = CALM;
  /** Cut links, as `from>to`. */
  readonly #cuts = new Set<string>();
  /** Links that take so much longer, as `from>to`. */
  readonly #slow = new Map<string, Milliseconds>();
  /** Links with a weather of their own, as `from>to`. */
  readonly #weathers = new Map<string, LinkWeather>();
  readonly #stalls = new Map<string, Stall>();
  /** When the last part that is under way to an inbox arrives. */
  readonly #lastParts = new Map<string, Milliseconds>();
  readonly #receivers = new SubjectTree<NetworkReceiver>();
  /** Only for logs. */
  readonly #broker: MemoryBroker;
  #connections = 0;

  constructor(private readonly parts: SimulatedNetworkParts) {
    this.#broker = new MemoryBroker({ timers: parts.time });
  }

  get time(): VirtualTime {
    return this.parts.time;
  }

  /** A connection of the machine `node`, which ends when its process does. */
  connect(node: string, life: Life, logger: Logger): SimulatedBus {
    this.#connections++;
    const inbox = `_INBOX.${subjectToken(node)}.${this.#connections}`;
    const wire = new SimulatedWire(this, node, inbox, life, this.#broker);
    return new SimulatedBus({ wire, timers: life.timers, logger }, this, node, life, this.#broker.connect());
  }

  /** From now on nothing gets from `from` to `to`. */
  cut(from: string, to: string): void {
    this.#cuts.add(`${from}>${to}`);
  }

  /** From now on what goes from `from` to each of `to` takes that much longer. */
  slow(from: string, to: readonly string[], extra: Milliseconds): void {
    for (const name of to) this.#slow.set(`${from}>${name}`, extra);
  }

  /** From now on the link from `from` to `to` has this weather, whatever that of the others. */
  degrade(from: string, to: string, weather: LinkWeather): void {
    this.#weathers.set(`${from}>${to}`, weather);
  }

  /** Holds the first message of `from` for which `begins` is true, and all after it, as in a process that stops before its system call. Returns what sends them on. */
  stall(from: string, begins: (sent: Sent) => boolean): () => void {
    const stall: Stall = { begins };
    if (!this.#stalls.has(from)) this.#stalls.set(from, stall);
    return () => {
      if (this.#stalls.get(from) === stall) this.#stalls.delete(from);
      for (const send of stall.held?.splice(0) ?? []) send();
    };
  }

  /** Undoes one `cut`. */
  mend(from: string, to: string): void {
    this.#cuts.delete(`${from}>${to}`);
  }

  /** All links work again. */
  heal(): void {
    this.#cuts.clear();
    this.#slow.clear();
    this.#weathers.clear();
  }

  isCut(from: string, to: string): boolean {
    return this.#cuts.size > 0 && this.#cuts.has(`${from}>${to}`);
  }

  /** The broker is gone with all messages, and each log without up to `lostEntriesMax` of its last entries. */
  crashBroker(lostEntriesMax: number): void {
    this.#broker.crash(lostEntriesMax);
  }

  startBroker(): void {
    this.#broker.start();
  }

  get brokerIsUp(): boolean {
    return this.#broker.isRunning;
  }

  /** As an operator may by mistake. */
  loseLog(name: string, how: 'purged' | 'deleted'): void {
    if (how === 'purged') this.#broker.purgeLog(name);
    else this.#broker.deleteLog(name);
  }

  add(receiver: NetworkReceiver): void {
    this.#receivers.add(receiver.subject, receiver);
  }

  remove(receiver: NetworkReceiver): void {
    this.#receivers.remove(receiver.subject, receiver);
  }

  send(from: string, subject: string, data: Uint8Array, reply: string | undefined, headers = NO_HEADERS): void {
    const sent = { from, subject, data };
    this.parts.watch?.(sent);
    const message: WireMessage = { subject, data, reply, headers, isNoResponders: false };
    const stall = this.#stalls.get(from);
    if (stall && !stall.held && stall.begins(sent)) stall.held = [];
    if (stall?.held) stall.held.push(() => this.#route(from, message));
    else this.#route(from, message);
  }

  #route(from: string, message: WireMessage): void {
    if (!this.#broker.isRunning) return;
    const { subject, reply } = message;
    const receivers = this.#oneOfEachQueue(this.#receivers.match(subject));
    for (const receiver of receivers) this.#carry(from, receiver, message);
    if (receivers.length === 0 && reply !== undefined) this.#answerNoResponders(from, reply);
  }

  /** How long a message to or from the broker takes now; `undefined`: it never arrives. */
  brokerDelay(from: string, to: string): Milliseconds | undefined {
    return this.isCut(from, to) ? undefined : delay(this.weather, this.parts.random);
  }

  #carry(from: string, receiver: NetworkReceiver, message: WireMessage): void {
    if (this.isCut(from, receiver.node)) return;
    const extra = this.#slow.size === 0 ? 0 : (this.#slow.get(`${from}>${receiver.node}`) ?? 0);
    const own = this.#weathers.size === 0 ? undefined : this.#weathers.get(`${from}>${receiver.node}`);
    const delays = arrivals(own ?? this.weather, this.parts.random).map((after) => after + extra);
    for (const after of this.#inOrder(message.subject, delays)) {
      this.parts.time.after(after, () => {
        if (!this.#broker.isRunning || this.isCut(from, receiver.node)) return;
        this.parts.beforeDelivery?.(receiver.node);
        receiver.deliver(message);
      });
    }
  }

  /** Parts of an answer come once and in their order: none that is longer than one message would ever arrive otherwise. */
  #inOrder(subject: string, delays: readonly Milliseconds[]): readonly Milliseconds[] {
    const [first] = delays;
    if (first === undefined || !subject.startsWith('_INBOX.')) return delays;
    const { time } = this.parts;
    const arrival = Math.max(time.monotonic() + first, this.#lastParts.get(subject) ?? 0);
    this.#lastParts.set(subject, arrival);
    const after = arrival - time.monotonic();
    time.after(after, () => {
      if (this.#lastParts.get(subject) === arrival) this.#lastParts.delete(subject);
    });
    return [after];
  }

  #answerNoResponders(node: string, reply: string): void {
    const message = { subject: reply, data: NOTHING, reply: undefined, headers: NO_HEADERS, isNoResponders: true };
    for (const receiver of this.#receivers.match(reply)) this.#carry(node, receiver, message);
  }

  #oneOfEachQueue(receivers: readonly NetworkReceiver[]): readonly NetworkReceiver[] {
    if (!receivers.some(({ queue }) => queue !== undefined)) return receivers;
    const chosen = receivers.filter(({ queue }) => queue === undefined);
    const groups = Map.groupBy(
      receivers.filter(({ queue }) => queue !== undefined),
      ({ queue, subject }) => `${queue} ${subject}`,
    );
    for (const members of groups.values()) {
      const member = members[this.parts.random.integer(members.length)];
      if (member !== undefined) chosen.push(member);
    }
    return chosen;
  }
}
