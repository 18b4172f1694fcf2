import {
  type Message,
  type MessageHandler,
  type RequestHandler,
  type RequestOptions,
  RequestTimeoutError,
  type StreamHandler,
  type StreamRequestOptions,
  subjectMatches,
} from '@orrery/bus';
import { AbortedError, type Milliseconds } from '@orrery/runtime';
import type { ServiceContext } from '../service.ts';
import { type ActiveFault, type ActiveFaults, delayOf } from './active-faults.ts';
import { withApiFaults, withoutBatch } from './api-faults.ts';

type Way = 'inbound' | 'outbound';

/** The bus's default for a request. A responder whose request or reply was lost is silent for as long. */
const requestTimeout: Milliseconds = 5_000;
/** Messages that are held back at one time; further ones are lost, as in a full network buffer. */
const heldMax = 65_536;

/** What faults do to the messages of one instance. The chaos subject is spared: faults can always be ended. */
export class BusFaults {
  private held = 0;
  /** Late messages still reach each handler one at a time. */
  private readonly turns = new WeakMap<MessageHandler, Promise<void>>();

  constructor(
    private readonly faults: ActiveFaults,
    private readonly plain: ServiceContext,
  ) {}

  publish(subject: string, data: Uint8Array): void {
    this.cross('outbound', subject)
      .then((copies) => {
        for (let copy = 0; copy < copies; copy += 1) this.plain.bus.publish(subject, data);
      })
      .catch((error: unknown) => this.plain.host.logger.debug('a late message was not sent', { subject, error }));
  }

  async request(subject: string, data: Uint8Array, options?: RequestOptions): Promise<Uint8Array> {
    const send = () => this.plain.bus.request(subject, data, options);
    const copies = await this.inTime(this.cross('outbound', subject), subject, options);
    const [reply] = await Promise.all([send(), copies > 1 && unheard(send())]);
    await this.inTime(this.cross('inbound', subject), subject, options);
    return reply;
  }

  async *requestMany(subject: string, whole: Uint8Array, options?: StreamRequestOptions): AsyncGenerator<Uint8Array> {
    const { data } = this.single({ subject, data: whole });
    const send = () => this.plain.bus.requestMany(subject, data, options);
    const copies = await this.inTime(this.cross('outbound', subject), subject, options);
    let isFirst = true;
    for await (const chunk of this.atApi({ subject, data }, send)) {
      if (isFirst && copies > 1) unheard(firstOf(send()));
      if (isFirst) await this.inTime(this.cross('inbound', subject), subject, options);
      isFirst = false;
      yield chunk;
    }
  }

  /** One way of a call that takes another path than the bus. Resolves with the copies that arrive; rejects as the bus would for none. */
  pass(way: Way, subject: string, options?: RequestOptions): Promise<number> {
    return this.inTime(this.cross(way, subject), subject, options);
  }

  /** A call to the broker itself, about a log. */
  async askBroker<T>(log: string, work: () => Promise<T>): Promise<T> {
    await this.inTime(this.cross('outbound'), log);
    const answer = await work();
    await this.inTime(this.cross('inbound'), log);
    return answer;
  }

  deliver(message: Message, handler: MessageHandler): void {
    const { logger } = this.plain.host;
    void this.cross('inbound').then((copies) => {
      for (let copy = 0; copy < copies; copy += 1) {
        const turn = (this.turns.get(handler) ?? Promise.resolve())
          .then(() => handler(message))
          .catch((error: unknown) => logger.error('handler failed', { subject: message.subject, error }));
        this.turns.set(handler, turn);
      }
    });
  }

  async answer(message: Message, handler: RequestHandler): Promise<Uint8Array> {
    if (this.isOn('chaos', message)) return handler(message);
    const copies = await this.orSilence(this.cross('inbound'));
    const reply = await handler(message);
    if (copies > 1) unheard(Promise.resolve().then(() => handler(message)));
    await this.orSilence(this.cross('outbound'));
    return reply;
  }

  /** A roll call crosses the same network as a request. */
  async rollCall(isWell: () => boolean | Promise<boolean>): Promise<boolean> {
    for (const way of ['inbound', 'outbound'] as const) await this.orSilence(this.cross(way));
    return isWell();
  }

  async *stream(whole: Message, signal: AbortSignal, handler: StreamHandler): AsyncGenerator<Uint8Array> {
    const message = this.single(whole);
    const copies = await this.orSilence(this.cross('inbound'));
    let isFirst = true;
    for await (const chunk of this.atApi(message, () => handler(message, signal))) {
      if (isFirst && copies > 1) unheard(firstOf(handler(message, signal)));
      if (isFirst) await this.orSilence(this.cross('outbound'));
      isFirst = false;
      yield chunk;
    }
  }

  /** Carries one message, and answers how many copies of it arrive. `called` is the subject of the instance's own call that it belongs to. */
  private async cross(way: Way, called?: string): Promise<number> {
    const { faults } = this;
    const { cluster } = this.plain.subjects;
    const meant = (fault: ActiveFault): boolean =>
      fault[way] &&
      (fault.subjects.length === 0 ||
        (called !== undefined && fault.subjects.some((pattern) => subjectMatches(`${cluster}.${pattern}`, called))));
    if (faults.striking('cut', meant).length > 0 || faults.striking('lose', meant).length > 0) return 0;
    if (this.held >= heldMax) return 0;
    const copies = faults.striking('repeat', meant).length > 0 ? 2 : 1;
    const jitter = faults.striking('reorder', meant).reduce((sum, one) => sum + one.random.next() * one.delayMs, 0);
    this.held += 1;
    await faults.wait(delayOf(faults.striking('delay', meant)) + jitter);
    this.held -= 1;
    return copies;
  }

  /** The requester of a message that is lost, or later than its patience, gets the error that the bus would give. */
  private inTime(crossing: Promise<number>, subject: string, options: RequestOptions = {}): Promise<number> {
    const { timeoutMs = requestTimeout, signal } = options;
    return new Promise((resolve, reject) => {
      const settle = (outcome: () => void): void => {
        timer.cancel();
        signal?.removeEventListener('abort', abort);
        outcome();
      };
      const abort = (): void => settle(() => reject(new AbortedError(`request ${subject}`, { cause: signal?.reason })));
      const late = (): void => settle(() => reject(new RequestTimeoutError(subject, timeoutMs)));
      const timer = this.plain.host.timers.after(timeoutMs, late);
      signal?.addEventListener('abort', abort);
      if (signal?.aborted) abort();
      void crossing.then((copies) => copies > 0 && settle(() => resolve(copies)));
    });
  }

  /** A handler has to end some time: it fails when its requester has most likely given up. */
  private async orSilence(crossing: Promise<number>): Promise<number> {
    const copies = await crossing;
    if (copies > 0) return copies;
    await this.faults.wait(requestTimeout);
    throw new Error('a fault has lost the message');
  }

  private single(message: Message): Message {
    return this.isOn('api', message) ? { ...message, data: withoutBatch(message.data) } : message;
  }

  private atApi(message: Message, send: () => AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    return this.isOn('api', message) ? withApiFaults(this.faults, message.data, send) : send();
  }

  private isOn(topic: string, { subject }: Message): boolean {
    return subject.startsWith(`${this.plain.subjects.cluster}.${topic}.`);
  }
}

/** The requester has one reply already: that to a repeated request goes nowhere, whatever it is. */
export function unheard(reply: Promise<unknown>): void {
  reply.catch(() => undefined);
}

export async function firstOf(chunks: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const _ of chunks) return;
}
