import {
  type ApiObject,
  Event,
  isAlreadyExists,
  isForbidden,
  isInvalid,
  isNotFound,
  type ObjectReference,
} from '@orrery/api/objects';
import { BusClosedError } from '@orrery/bus';
import { awaited, type Host, type Logger, type Milliseconds, runTask, type Task } from '@orrery/runtime';
import type { ApiClient } from '../api/api-client.ts';
import { BusApiClient } from '../api/bus-api-client.ts';
import { withCause, withSharedResults } from '../api/rest-api-client.ts';
import { revisionOf, type WriteCause } from '../cause/write-cause.ts';
import { CoalescedSync } from '../coalesced-sync/coalesced-sync.ts';
import { EventCorrelator, type EventWrite } from './event-correlator.ts';
import type { EventRecorder, EventType } from './event-recorder.ts';
import { asSeriesWrite, type SeriesReporter } from './series-event.ts';

/** Writes that wait. New events beyond are dropped. */
const queueMax = 1000;
/** Writes that may be sent at once; afterwards one each `writeInterval`, so that events never crowd out work. */
const burstMax = 100;
const writeInterval: Milliseconds = 20;
/** Writes that are sent together. They share one WAL write, and on the bus new Events share a request. */
const batchMax = 16;
/** Writes that wait for each other under the rate limit: a fifth of a second. */
const pacedBatchMax = 10;

/** Options of an `ApiEventRecorder`. */
export interface EventRecorderOptions {
  /** Who reports: `deployment-controller`, `kubelet`. */
  readonly component: string;
  /** The node, for reporters on nodes. */
  readonly hostName?: string;
  /** Gives the events the fields of `events.k8s.io`, as the scheduler's have. Default: those of the core group. */
  readonly series?: SeriesReporter;
  /** Writes that may be sent at once. Default: 100. */
  readonly burstMax?: number;
}

/**
 * Sends events through the API in the background, in batches, at most 50 a second after a burst of 100. An event that repeats while its
 * first write still waits only raises the count there. At most 1,000 writes wait; beyond that new events are dropped.
 */
export class ApiEventRecorder implements EventRecorder {
  private readonly api: ApiClient;
  private correlator: EventCorrelator;
  private readonly logger: Logger;
  /** By the correlator's id, in the order in which they are sent. */
  private readonly queue = new Map<string, EventWrite>();
  private readonly sending: CoalescedSync;
  private droppedCount = 0;
  /** Each write uses up `writeInterval` of time; this is the time up to which all is used. */
  private usedUntil: Milliseconds = Number.NEGATIVE_INFINITY;

  constructor(
    api: ApiClient,
    private readonly host: Host,
    private readonly options: EventRecorderOptions,
  ) {
    this.api = withSharedResults(api);
    this.correlator = new EventCorrelator(options.component, options.hostName);
    this.logger = host.logger.child({ component: options.component });
    this.sending = new CoalescedSync(() => this.sendAll(), host.timers, this.logger);
  }

  event(object: ApiObject, type: EventType, reason: string, message: string): void {
    this.eventFor(referenceTo(object), type, reason, message);
  }

  /** Like `event`, for a part of an object: a container's `fieldPath`. */
  eventFor(object: ObjectReference, type: EventType, reason: string, message: string): void {
    const at = this.host.clock.now();
    const correlated = this.correlator.correlate({ object, type, reason, message, at });
    if (correlated === undefined) return;
    const write = this.options.series ? asSeriesWrite(correlated, this.options.series, at) : correlated;
    const waiting = this.queue.get(write.id);
    if (waiting === undefined && this.queue.size >= queueMax) {
      this.drop(write);
      return;
    }
    const isUnsent = waiting?.write === 'create';
    this.queue.set(write.id, isUnsent ? { write: 'create', id: write.id, event: write.event } : write);
    this.sending.request();
  }

  /** Resolves when what was recorded so far has been sent or given up. */
  flush(): Promise<void> {
    return this.sending.settled();
  }

  /** Drops the events that wait, and forgets those that were sent. */
  reset(): void {
    this.queue.clear();
    this.correlator = new EventCorrelator(this.options.component, this.options.hostName);
  }

  private drop(write: EventWrite): void {
    if (write.write === 'create') this.correlator.forget(write.id);
    if (this.droppedCount === 0) this.logger.warn('too many events wait, dropping new ones', { waiting: queueMax });
    this.droppedCount += 1;
  }

  private async sendAll(): Promise<void> {
    while (this.queue.size > 0) {
      await runTask(this.pace());
      const sending = requestsOf(this.takeBatch(), this.api instanceof BusApiClient).map((request) =>
        runTask(this.send(...request)),
      );
      for (const sent of sending) await sent;
    }
    if (this.droppedCount > 0) this.logger.warn('events were dropped', { count: this.droppedCount });
    this.droppedCount = 0;
  }

  /** Waits until one write may be sent. Once the burst is used up, until a batch may: each Event would otherwise take a request. */
  private *pace(): Task<void> {
    const now = this.host.clock.monotonic();
    const burst = (this.options.burstMax ?? burstMax) * writeInterval;
    this.usedUntil = Math.max(this.usedUntil, now - burst) + writeInterval;
    const forOthers = (Math.min(this.queue.size, pacedBatchMax) - 1) * writeInterval;
    if (this.usedUntil > now) yield* awaited(this.host.timers.sleep(this.usedUntil + forOthers - now));
  }

  /** That write, and those after it that need not wait either. */
  private takeBatch(): EventWrite[] {
    const spare = Math.max(0, Math.floor((this.host.clock.monotonic() - this.usedUntil) / writeInterval));
    const batch: EventWrite[] = [];
    for (const write of this.queue.values()) {
      this.queue.delete(write.id);
      if (batch.push(write) > Math.min(spare, batchMax - 1)) break;
    }
    this.usedUntil += Math.max(0, batch.length - 1) * writeInterval;
    return batch;
  }

  /** Those of `others` that the server has not stored with `write` get a request each. */
  private *send(write: EventWrite, ...others: EventWrite[]): Task<void> {
    const { namespace = '', name = '' } = write.event.metadata;
    const api = withCause(this.api, this.causeOf(write));
    let stored: readonly boolean[] = [];
    try {
      if (write.write === 'patch') yield* this.patch(api, write, { namespace, name });
      else if (others.length > 0 && api instanceof BusApiClient) {
        const caused = others.map((other) => ({ event: other.event, cause: this.causeOf(other) }));
        stored = yield* api.createEvents(write.event, caused);
      } else yield* awaited(api.create(Event, write.event));
    } catch (error) {
      if (!isAlreadyExists(error)) this.giveUp(write, error);
    }
    const sending = others.filter((_, at) => !stored[at]).map((other) => runTask(this.send(other)));
    for (const sent of sending) yield* awaited(sent);
  }

  private causeOf({ event }: EventWrite): WriteCause {
    const subject = revisionOf({ metadata: event.involvedObject ?? {} });
    return { controller: this.options.component, triggers: [], subject };
  }

  private giveUp(write: EventWrite, error: unknown): void {
    this.correlator.forget(write.id);
    // The service has stopped: nothing that waits can be sent any more.
    if (error instanceof BusClosedError) this.queue.clear();
    else {
      const expected = isForbidden(error) || isNotFound(error) || isInvalid(error);
      this.logger[expected ? 'debug' : 'warn']('event not stored', { error, reason: write.event.reason });
    }
  }

  /** The event may have run out meanwhile; then it starts anew. */
  private *patch(
    api: ApiClient,
    write: EventWrite & { write: 'patch' },
    key: { namespace: string; name: string },
  ): Task<void> {
    try {
      yield* awaited(api.patch(Event, key, { type: 'strategic', body: write.body }));
    } catch (error) {
      if (!isNotFound(error)) throw error;
      yield* awaited(api.create(Event, write.event));
    }
  }
}

type EventRequest = [first: EventWrite, ...others: EventWrite[]];

/** With `joins`, new Events of one namespace that follow each other share a request. */
function requestsOf(writes: readonly EventWrite[], joins: boolean): EventRequest[] {
  const requests: EventRequest[] = [];
  for (const write of writes) {
    const last = requests.at(-1);
    const areNew = write.write === 'create' && last?.[0].write === 'create';
    if (joins && areNew && last[0].event.metadata.namespace === write.event.metadata.namespace) last.push(write);
    else requests.push([write]);
  }
  return requests;
}

/** What an event says of the object that it is about. */
export function referenceTo(object: ApiObject): ObjectReference {
  const { namespace, name, uid, resourceVersion } = object.metadata;
  return {
    kind: object.kind,
    ...(namespace && { namespace }),
    name,
    uid,
    apiVersion: object.apiVersion,
    resourceVersion,
  };
}
