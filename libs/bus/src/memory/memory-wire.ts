import { eventLoop } from '@orrery/runtime';
import type { BusRights } from '../bus.ts';
import { subjectMatches } from '../matching/subject-matches.ts';
import type { RefusalListener, Wire, WireHeaders, WireMessage, WireSubscription } from '../messaging/wire.ts';
import type { MemoryBroker, Receiver } from './memory-broker.ts';

/** One connection to a `MemoryBroker`. */
export class MemoryWire implements Wire {
  private readonly receivers = new Set<Receiver>();
  private readonly refusalListeners: RefusalListener[] = [];
  private readonly forgetReconnects = new Set<() => void>();

  constructor(
    private readonly broker: MemoryBroker,
    readonly inbox: string,
    private readonly rights?: BusRights,
  ) {}

  get payloadBytesMax(): number {
    return this.broker.payloadBytesMax;
  }

  send(subject: string, data: Uint8Array, reply?: string, headers?: WireHeaders): void {
    if (this.may('publish', subject)) this.broker.send(subject, data, reply, headers);
    else this.refuse(subject);
  }

  receive(subject: string, queue: string | undefined, deliver: (message: WireMessage) => void): WireSubscription {
    if (!this.may('subscribe', subject)) {
      this.refuse(subject);
      return { stop: () => undefined };
    }
    const receiver: Receiver = { subject, queue, deliver, isActive: true };
    this.broker.add(receiver);
    this.receivers.add(receiver);
    return {
      stop: () => {
        this.broker.remove(receiver);
        this.receivers.delete(receiver);
      },
    };
  }

  may(verb: keyof BusRights, subject: string): boolean {
    return this.rights?.[verb].some((pattern) => subjectMatches(pattern, subject)) ?? true;
  }

  onRefusal(listener: RefusalListener): void {
    if (this.rights) this.refusalListeners.push(listener);
  }

  private refuse(subject: string): void {
    eventLoop.queueMicrotask(() => {
      for (const listener of this.refusalListeners) listener(subject);
    });
  }

  onReconnect(listener: () => void): () => void {
    const forget = this.broker.onStart(listener);
    this.forgetReconnects.add(forget);
    return () => {
      forget();
      this.forgetReconnects.delete(forget);
    };
  }

  /** What was sent has been handed over already. */
  async flush(): Promise<void> {}

  async close(): Promise<void> {
    for (const receiver of this.receivers) this.broker.remove(receiver);
    this.receivers.clear();
    for (const forget of this.forgetReconnects) forget();
    this.forgetReconnects.clear();
  }
}
