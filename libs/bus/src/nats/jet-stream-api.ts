import { Backoff, type Random, type Timers } from '@orrery/runtime';
import { NoResponderError, RequestTimeoutError } from '../bus-errors.ts';
import type { Requester } from '../messaging/requester.ts';
import type { WireHeaders } from '../messaging/wire.ts';

const RETRY_BACKOFF = { initialMs: 20, maxMs: 500 };
/** How often a request is repeated that found nobody: JetStream takes a moment after a restart of the broker. About five seconds. */
const RETRIES_MAX = 16;
/**
 * Servers that are choosing a leader drop requests, and asking again soon finds the new one sooner. A new stream, though, answers only when it has a leader,
 * which takes up to nine seconds while a server is away.
 */
const CLUSTERED_TIMEOUTS = { usualMs: 1_500, creationMs: 12_000 };
const NOTHING = new Uint8Array(0);

/** Error codes of JetStream's API that mean something to us. */
export const JET_STREAM_ERROR = {
  accountLimitsExceeded: 10_002,
  noPeers: 10_005,
  noLeader: 10_008,
  consumerStreamInvalid: 10_012,
  insufficientResources: 10_023,
  tooManyStreams: 10_027,
  messageNotFound: 10_037,
  disabledForAccount: 10_039,
  sequenceNotFound: 10_043,
  insufficientStorage: 10_047,
  messageTooLarge: 10_054,
  deleteFailed: 10_057,
  streamNameInUse: 10_058,
  streamNotFound: 10_059,
  streamDiffers: 10_060,
  subjectsOverlap: 10_065,
  wrongLastSequence: 10_071,
  notClustered: 10_074,
  disabled: 10_076,
  storeFailed: 10_077,
  streamOffline: 10_118,
  noTierForReplicas: 10_120,
  streamTooLarge: 10_122,
} as const;

const TRANSIENT_CODES: readonly number[] = [
  JET_STREAM_ERROR.noLeader,
  JET_STREAM_ERROR.noPeers,
  JET_STREAM_ERROR.insufficientResources,
  JET_STREAM_ERROR.streamOffline,
  JET_STREAM_ERROR.streamNotFound,
  JET_STREAM_ERROR.consumerStreamInvalid,
];

/** JetStream refused. */
export class JetStreamError extends Error {
  override readonly name = 'JetStreamError';
  constructor(
    readonly subject: string,
    readonly errorCode: number,
    readonly description: string,
    /** As in HTTP. */
    readonly status = 400,
  ) {
    super(`${subject}: ${description} (${errorCode})`);
  }
}

/** As the broker's API takes it. */
export type StreamConfig = { readonly name: string } & Record<string, unknown>;

export interface StreamState {
  readonly messages: number;
  readonly first_seq: number;
  readonly last_seq: number;
}

export interface StreamInfo {
  readonly state: StreamState;
}

export interface StoredMessage {
  readonly subject: string;
  readonly seq: number;
  /** Base64; missing where there is none. */
  readonly data?: string;
  /** Base64 too. */
  readonly hdrs?: string;
}

export function headersOf({ hdrs = '' }: StoredMessage): Record<string, string> {
  const fields = Buffer.from(hdrs, 'base64')
    .toString()
    .matchAll(/\r\n([^:\r]+): ?([^\r]*)/g);
  return Object.fromEntries([...fields].map(([, name, value]) => [name, value]));
}

export interface ConsumerInfo {
  readonly delivered: { readonly stream_seq: number };
  readonly num_pending: number;
}

/**
 * JetStream's JSON API over plain requests (https://docs.nats.io/reference/reference-protocols/nats_api_reference), the few calls that a log needs.
 * The client library's own consumers would need wider permissions than a node may have.
 */
export class JetStreamApi {
  constructor(
    private readonly requester: Pick<Requester, 'request'>,
    private readonly timers: Timers,
    private readonly random: Pick<Random, 'next'>,
    private readonly broker: { readonly isClustered: boolean } = { isClustered: false },
  ) {}

  private get timeouts(): Partial<typeof CLUSTERED_TIMEOUTS> {
    return this.broker.isClustered ? CLUSTERED_TIMEOUTS : {};
  }

  /** For retries while JetStream starts or another client changes a stream. */
  backoff(): Backoff {
    return new Backoff(RETRY_BACKOFF, this.random);
  }

  streamInfo(stream: string): Promise<StreamInfo> {
    return this.call(`$JS.API.STREAM.INFO.${stream}`);
  }

  /** Names of all streams, or of those that take `subject`: the first page of them, which holds 1,024. */
  async streamNames(subject?: string): Promise<readonly string[]> {
    const answer = await this.call<{ streams: readonly string[] | null }>('$JS.API.STREAM.NAMES', { subject });
    return answer.streams ?? [];
  }

  async createStream(config: StreamConfig): Promise<void> {
    await this.call(`$JS.API.STREAM.CREATE.${config.name}`, config, this.timeouts.creationMs);
  }

  async updateStream(config: StreamConfig): Promise<void> {
    await this.call(`$JS.API.STREAM.UPDATE.${config.name}`, config);
  }

  /** Nothing happens where there is no such stream. Consumers go with it. */
  async deleteStream(stream: string): Promise<void> {
    try {
      await this.call(`$JS.API.STREAM.DELETE.${stream}`);
    } catch (error) {
      if (!isJetStreamError(error, 'streamNotFound')) throw error;
    }
  }

  /** `undefined` where the message, or the stream, is not there. */
  async messageAt(stream: string, sequence: number): Promise<StoredMessage | undefined> {
    try {
      const answer = await this.call<{ message: StoredMessage }>(`$JS.API.STREAM.MSG.GET.${stream}`, { seq: sequence });
      return answer.message;
    } catch (error) {
      if (isJetStreamError(error, 'messageNotFound') || isJetStreamError(error, 'streamNotFound')) return undefined;
      throw error;
    }
  }

  async deleteMessage(stream: string, sequence: number): Promise<void> {
    await this.call(`$JS.API.STREAM.MSG.DELETE.${stream}`, { seq: sequence, no_erase: true });
  }

  /** Removes messages before `sequence`; the next message gets that number at least. */
  async purge(stream: string, sequence: number): Promise<void> {
    await this.call(`$JS.API.STREAM.PURGE.${stream}`, { seq: sequence });
  }

  async createConsumer(
    stream: string,
    name: string,
    config: { readonly filter_subject: string } & Record<string, unknown>,
  ): Promise<ConsumerInfo> {
    const subject = `$JS.API.CONSUMER.CREATE.${stream}.${name}.${config.filter_subject}`;
    const info = await this.call<Partial<ConsumerInfo>>(subject, { stream_name: stream, config: { name, ...config } });
    if (info.delivered !== undefined) return info as ConsumerInfo;
    // nats-server responds so for a consumer that was deleted while it was being created.
    throw new JetStreamError(subject, JET_STREAM_ERROR.consumerStreamInvalid, 'the response has no consumer');
  }

  /** Deletes a consumer without waiting. Where that fails, the broker deletes it when nobody has listened to it for five seconds. */
  abandonConsumer(stream: string, name: string): void {
    this.requester.request(`$JS.API.CONSUMER.DELETE.${stream}.${name}`, NOTHING).catch(() => undefined);
  }

  /** Publishes to a stream; the number of the message in it. Throws `NoResponderError` where no stream takes it. */
  async publish(subject: string, data: Uint8Array, headers: WireHeaders): Promise<number> {
    const answer = await this.requester.request(subject, data, { timeoutMs: this.timeouts.usualMs }, headers);
    return answerOf<{ seq: number }>(subject, answer).seq;
  }

  call<Answer>(subject: string, body?: object, timeoutMs = this.timeouts.usualMs): Promise<Answer> {
    return this.ask(subject, body === undefined ? NOTHING : Buffer.from(JSON.stringify(body)), timeoutMs);
  }

  private async ask<Answer>(subject: string, data: Uint8Array, timeoutMs: number | undefined): Promise<Answer> {
    const backoff = this.backoff();
    for (let attempt = 1; ; attempt += 1) {
      try {
        const answer = await this.requester.request(subject, data, { timeoutMs });
        return answerOf<Answer>(subject, answer);
      } catch (error) {
        if (!(error instanceof NoResponderError) || attempt > RETRIES_MAX) throw error;
      }
      await this.timers.sleep(backoff.next());
    }
  }
}

export function isJetStreamError(error: unknown, kind: keyof typeof JET_STREAM_ERROR): error is JetStreamError {
  return error instanceof JetStreamError && error.errorCode === JET_STREAM_ERROR[kind];
}

/** The broker may be about to come back or to elect a leader, or the log's writer to create the stream. A full disk is not among these. */
export function isTransient(error: unknown): boolean {
  if (error instanceof RequestTimeoutError || error instanceof NoResponderError) return true;
  if (!(error instanceof JetStreamError) || error.errorCode === JET_STREAM_ERROR.storeFailed) return false;
  return error.status >= 500 || TRANSIENT_CODES.includes(error.errorCode);
}

/** The broker has found files of a stream gone. Of what went wrong with the disk it gives no code, only the system's words. */
export function isMissingFile(error: unknown): boolean {
  return isJetStreamError(error, 'storeFailed') && error.description.includes('no such file or directory');
}

interface Refusal {
  readonly error?: { readonly err_code?: number; readonly code: number; readonly description?: string };
}

function answerOf<Answer>(subject: string, data: Uint8Array): Answer {
  const answer = JSON.parse(Buffer.from(data).toString('utf8')) as Answer & Refusal;
  if (answer.error === undefined) return answer;
  const { err_code: errorCode, code, description } = answer.error;
  throw new JetStreamError(subject, errorCode ?? code, description ?? 'no description', code);
}
