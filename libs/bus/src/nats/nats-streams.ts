import type { Timers } from '@orrery/runtime';
import { BusClosedError, NoResponderError, NotPermittedError, RequestTimeoutError } from '../bus-errors.ts';
import { METADATA_HEADER } from '../messaging/reply-headers.ts';
import { mustFit } from '../messaging/requester.ts';
import type { WireHeaders, WireMessage } from '../messaging/wire.ts';
import { jetStreamName, parseAckSubject, streamSubjects } from '../streams/stream-subjects.ts';
import {
  type Acknowledgement,
  type ConsumerKey,
  type Delivery,
  type Failure,
  type StoredEvent,
  StreamFullError,
  type StreamKey,
  type StreamState,
  type Streams,
} from '../streams/streams.ts';
import {
  headersOf,
  isJetStreamError,
  type JetStreamApi,
  type StoredMessage,
  type StreamConfig,
} from './jet-stream-api.ts';
import { type ConsumerList, type EventStreamInfo, streamStateOf } from './nats-stream-state.ts';
import type { NatsWire } from './nats-wire.ts';
import { canOverflow, OverflowGuard } from './overflow-guard.ts';
import { removeAcknowledged } from './remove-acknowledged.ts';
import { isUnreplicated } from './stream-room.ts';

const nanoseconds = 1_000_000;
/** The broker ends a pull after so long. One that it has forgotten, as in a restart, is noticed a little later. */
const pullMs = 2_000;
const pullTimeoutMs = 2 * pullMs;
/** About a second. Then the event is published under another id, and so may be stored twice. */
const proposalChecksMax = 7;
/** A dead letter's `Failure`, as JSON in base64, since a header cannot hold every character. */
const failureHeader = 'Orrery-Failure';

/** JetStream streams with durable pull consumers. */
export class NatsStreams implements Streams {
  /** The subject of each waiting pull, by the function that fails it. */
  private readonly pulls = new Map<(error: Error) => void, string>();
  private readonly guard = new OverflowGuard();
  private pullCount = 0;

  constructor(
    private readonly wire: NatsWire,
    private readonly api: JetStreamApi,
    private readonly timers: Timers,
    private readonly closed: AbortSignal,
    readonly sync: Streams['sync'],
  ) {
    wire.onRefusal((refused) => {
      for (const [fail, subject] of this.pulls) if (subject === refused) fail(new NotPermittedError(subject));
    });
    closed.addEventListener('abort', () => {
      for (const fail of this.pulls.keys()) fail(new BusClosedError());
    });
  }

  async ensure(key: StreamKey, bytesMax: number, resizes: boolean): Promise<void> {
    let found = await this.info(key);
    for (let mayShrink = resizes; mayShrink && found && found.state.bytes > bytesMax; found = await this.info(key))
      mayShrink = (await removeAcknowledged(this.api, key, this.wire.serverVersion)).hasMore === true;
    if (found) {
      // A limit below what it holds would remove the oldest events, acknowledged or not.
      if (resizes && found.config.max_bytes !== bytesMax && found.state.bytes <= bytesMax)
        await this.api.updateStream({ ...found.config, max_bytes: bytesMax });
      return;
    }
    const create = (replicas: number) => this.api.createStream(eventStreamConfig(key, replicas, bytesMax));
    await create(this.wire.isClustered ? 3 : 1).catch((error: unknown) =>
      isUnreplicated(error) ? create(1) : Promise.reject(error),
    );
  }

  async append(
    key: StreamKey,
    event: string,
    data: Uint8Array,
    id: string,
    failure?: Failure,
    metadata?: string,
  ): Promise<number> {
    const subject = streamSubjects.event(key, event);
    mustFit(this.wire, subject, data, metadata);
    const headers = {
      'Nats-Msg-Id': id,
      ...(failure && { [failureHeader]: Buffer.from(JSON.stringify(failure)).toString('base64') }),
      ...(metadata && { [METADATA_HEADER]: metadata }),
    };
    const publish = async (): Promise<number | undefined> => {
      const sequence = await this.publish(subject, data, { ...headers });
      // nats-server may remember the id of a message that it has not stored, and acknowledge the retry without storing it.
      headers['Nats-Msg-Id'] += '+';
      return sequence === 0 ? publish() : sequence;
    };
    const bytes = data.length + Buffer.byteLength(subject + JSON.stringify(headers));
    const guarded = () => this.guard.ifFits(jetStreamName(key), bytes, () => this.info(key), publish);
    const attempt = canOverflow(this.wire.serverVersion) ? guarded : publish;
    let sequence = await attempt();
    while (!sequence) {
      const { slowest, hasMore } = await removeAcknowledged(this.api, key, this.wire.serverVersion);
      sequence = await attempt();
      if (!sequence && !hasMore) throw new StreamFullError(key.name, slowest);
    }
    return sequence;
  }

  async ensureConsumer(key: ConsumerKey, ackWaitMs: number): Promise<void> {
    const config = {
      durable_name: key.consumer,
      deliver_policy: 'all',
      ack_policy: 'explicit',
      ack_wait: ackWaitMs * nanoseconds,
      // Events that wait for a retry would fill any limit, and stop the later ones. The stream's size bounds them.
      max_ack_pending: -1,
    };
    await this.api.call(streamSubjects.consumer(key, 'DURABLE.CREATE'), { stream_name: jetStreamName(key), config });
  }

  async next(key: ConsumerKey, signal: AbortSignal): Promise<Delivery | undefined> {
    if (this.closed.aborted) throw new BusClosedError();
    const subject = streamSubjects.consumer(key, 'MSG.NEXT');
    const message = signal.aborted ? undefined : await this.pull(subject, signal);
    if (message?.isNoResponders) throw new NoResponderError(subject);
    if (message?.reply === undefined) return undefined;
    const { attempt, sequence } = parseAckSubject(message.reply);
    return {
      event: eventOf(key, message.subject),
      data: message.data,
      sequence,
      attempt,
      receipt: message.reply,
      metadata: message.headers[METADATA_HEADER],
    };
  }

  async acknowledge(_key: ConsumerKey, { receipt }: Delivery, how: Acknowledgement): Promise<void> {
    const text =
      typeof how === 'number' ? `-NAK {"delay":${how * nanoseconds}}` : { done: '+ACK', working: '+WPI' }[how];
    this.wire.send(receipt, Buffer.from(text));
  }

  async read(key: StreamKey, after: number, count: number): Promise<StoredEvent[]> {
    const { last_seq: last = 0, num_deleted: deleted = 0 } = (await this.info(key))?.state ?? {};
    const events: StoredEvent[] = [];
    for (let position = Math.max(after, last - count - deleted); position < last;) {
      const found = await this.peek(key, position);
      if (!found || found.sequence > last) break;
      events.push(found);
      position = found.sequence;
    }
    return events.slice(Math.max(0, events.length - count));
  }

  async peek(key: StreamKey, after: number): Promise<StoredEvent | undefined> {
    const request = { seq: after + 1, next_by_subj: streamSubjects.event(key, '>') };
    try {
      const { message } = await this.api.call<{ message: StoredMessage }>(
        streamSubjects.stream(key, 'MSG.GET'),
        request,
      );
      const { subject, seq: sequence, data = '' } = message;
      return { event: eventOf(key, subject), data: Buffer.from(data, 'base64'), sequence, ...fromHeaders(message) };
    } catch (error) {
      if (isJetStreamError(error, 'messageNotFound') || isJetStreamError(error, 'streamNotFound')) return undefined;
      throw error;
    }
  }

  async names(cluster: string): Promise<string[]> {
    const prefix = jetStreamName({ cluster, name: '' });
    const names = await this.api.streamNames(streamSubjects.event({ cluster, name: '*' }, '>'));
    return names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
  }

  async state(key: StreamKey): Promise<StreamState | undefined> {
    const info = await this.info(key, { subjects_filter: '>' });
    if (!info) return undefined;
    const consumers = await this.api.call<ConsumerList>(streamSubjects.consumers(key));
    return streamStateOf(key.name, streamSubjects.event(key, ''), info, consumers);
  }

  async deleteEvent(key: StreamKey, sequence: number): Promise<void> {
    await this.api.deleteMessage(jetStreamName(key), sequence);
  }

  async deleteConsumer(key: ConsumerKey): Promise<void> {
    await this.api.call(streamSubjects.consumer(key, 'DELETE'));
  }

  /**
   * `undefined`: the stream is full. 0: nats-server 2.10 has proposed a message with this id to its replicas, and has not stored it. It never will if
   * the stream's leader or its replicas have changed meanwhile.
   */
  private async publish(subject: string, data: Uint8Array, headers: WireHeaders): Promise<number | undefined> {
    const backoff = this.api.backoff();
    for (let attempt = 1; ; attempt++) {
      const sequence = await this.api.publish(subject, data, headers).catch((error: unknown) => {
        if (!isJetStreamError(error, 'storeFailed') || !error.description.includes('maximum bytes')) throw error;
        return undefined;
      });
      if (sequence !== 0 || attempt === proposalChecksMax) return sequence;
      await this.timers.sleep(backoff.next());
    }
  }

  private pull(subject: string, signal: AbortSignal): Promise<WireMessage | undefined> {
    const { promise, resolve, reject } = Promise.withResolvers<WireMessage | undefined>();
    const inbox = `${this.wire.inbox}.p.${++this.pullCount}`;
    const subscription = this.wire.receive(inbox, undefined, resolve);
    const timer = this.timers.after(pullTimeoutMs, () => reject(new RequestTimeoutError(subject, pullTimeoutMs)));
    const end = () => resolve(undefined);
    const forgetReconnects = this.wire.onReconnect(end);
    signal.addEventListener('abort', end);
    this.pulls.set(reject, subject);
    this.wire.send(subject, Buffer.from(JSON.stringify({ batch: 1, expires: pullMs * nanoseconds })), inbox);
    return promise.finally(() => {
      subscription.stop();
      timer.cancel();
      forgetReconnects();
      signal.removeEventListener('abort', end);
      this.pulls.delete(reject);
    });
  }

  private async info(key: StreamKey, request?: object): Promise<EventStreamInfo | undefined> {
    const found = await this.api
      .call<EventStreamInfo>(streamSubjects.stream(key, 'INFO'), request)
      .catch((error: unknown) => (isJetStreamError(error, 'streamNotFound') ? undefined : Promise.reject(error)));
    // On the user's own server, another application may have taken the name.
    if (found && !found.config.subjects?.includes(streamSubjects.event(key, '>')))
      throw new Error(
        `the NATS stream ${jetStreamName(key)} has other subjects than ${streamSubjects.event(key, '>')}`,
      );
    return found;
  }
}

export function eventStreamConfig(key: StreamKey, replicas: number, bytesMax: number): StreamConfig {
  return {
    name: jetStreamName(key),
    subjects: [streamSubjects.event(key, '>')],
    retention: 'limits',
    discard: 'new',
    storage: 'file',
    num_replicas: replicas,
    max_bytes: bytesMax,
  };
}

function eventOf(key: StreamKey, subject: string): string {
  return subject.slice(streamSubjects.event(key, '').length);
}

function fromHeaders(message: StoredMessage): Pick<StoredEvent, 'id' | 'failure' | 'metadata'> {
  const { 'Nats-Msg-Id': id, [METADATA_HEADER]: metadata, [failureHeader]: failure } = headersOf(message);
  return { id, metadata, failure: failure && JSON.parse(Buffer.from(failure, 'base64').toString()) };
}
