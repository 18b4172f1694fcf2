import { headers, type NatsConnection } from '@nats-io/nats-core';
import { streamKeyOf, streamSubjects } from '@orrery/bus';
import {
  type DialOptions,
  dial,
  eventStreamConfig,
  headersOf,
  JetStreamApi,
  type StreamState,
} from '@orrery/bus/jet-stream';
import type { Host, Milliseconds } from '@orrery/runtime';
import type { StoredConfig } from '../server/jet-stream-store.ts';

const timeout: Milliseconds = 20_000;
const pullBatch = 256;

export interface RawEvent {
  readonly subject: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly data: Uint8Array;
}

interface Position {
  readonly ack_floor: { readonly stream_seq: number };
}

/** Reads and writes one event stream as it is stored, on servers that no service can reach. */
export class StreamAdmin {
  private readonly api: JetStreamApi;

  private constructor(
    private readonly connection: NatsConnection,
    readonly stream: string,
    { timers, random }: Pick<Host, 'timers' | 'random'>,
  ) {
    const request = async (subject: string, data: Uint8Array, _?: unknown, fields: RawEvent['headers'] = {}) => {
      const sent = headers();
      for (const [name, value] of Object.entries(fields)) sent.set(name, value);
      return (await connection.request(subject, data, { timeout, ...(sent.keys().length > 0 && { headers: sent }) }))
        .data;
    };
    this.api = new JetStreamApi({ request }, timers, random);
  }

  static async connect(options: DialOptions, stream: string): Promise<StreamAdmin> {
    return new StreamAdmin(await dial(options), stream, options);
  }

  /** Fails the calls that are under way. */
  close(): Promise<void> {
    return this.connection.close();
  }

  /** Without a size limit. */
  create(replicas: number): Promise<void> {
    return this.api.createStream(this.config(replicas, -1));
  }

  /** Never below what it holds, which would remove events. */
  async limit(replicas: number, bytesMax: number): Promise<void> {
    await this.api.updateStream(this.config(replicas, Math.max(bytesMax, (await this.state()).bytes)));
  }

  async state(): Promise<StreamState & { readonly bytes: number }> {
    return (await this.api.streamInfo(this.stream)).state as StreamState & { bytes: number };
  }

  async eventAt(sequence: number): Promise<RawEvent | undefined> {
    const found = await this.api.messageAt(this.stream, sequence);
    return (
      found && { subject: found.subject, headers: headersOf(found), data: Buffer.from(found.data ?? '', 'base64') }
    );
  }

  /** The first event of an empty stream gets that sequence. */
  async beginAt(sequence: number): Promise<void> {
    await this.api.purge(this.stream, sequence);
  }

  /** Calls are stored in their order. Without an event, the sequence stays unused. */
  async store(sequence: number, event: RawEvent | undefined): Promise<void> {
    const {
      subject = streamSubjects.event(streamKeyOf(this.stream), 'gap'),
      data = new Uint8Array(),
      headers = {},
    } = event ?? {};
    const stored = await this.api.publish(subject, data, headers);
    if (stored !== sequence) throw new Error(`event ${sequence} of ${this.stream} was stored as ${stored}`);
    if (!event) await this.api.deleteMessage(this.stream, sequence);
  }

  /** Also updates one. Returns the sequence up to which it has acknowledged all events. */
  async createConsumer(name: string, { ack_wait, max_ack_pending }: StoredConfig = {}): Promise<number> {
    const config = { durable_name: name, deliver_policy: 'all', ack_policy: 'explicit', ack_wait, max_ack_pending };
    const subject = `$JS.API.CONSUMER.DURABLE.CREATE.${this.stream}.${name}`;
    return (await this.api.call<Position>(subject, { stream_name: this.stream, config })).ack_floor.stream_seq;
  }

  /** Acknowledges a consumer's next `count` events: JetStream has no call that sets a position. */
  async skip(consumer: string, count: number): Promise<void> {
    const { connection } = this;
    for (let left = count; left > 0; left -= pullBatch) {
      const pulls = Array.from({ length: Math.min(left, pullBatch) });
      const subject = `$JS.API.CONSUMER.MSG.NEXT.${this.stream}.${consumer}`;
      // A delivery has its event's subject, so each pull needs a subscription of its own.
      const deliveries = await Promise.all(pulls.map(() => connection.request(subject, '1', { timeout, noMux: true })));
      await Promise.all(deliveries.map(({ reply = '' }) => connection.request(reply, '+ACK', { timeout })));
    }
  }

  private config(replicas: number, bytesMax: number) {
    return eventStreamConfig(streamKeyOf(this.stream), replicas, bytesMax);
  }
}
