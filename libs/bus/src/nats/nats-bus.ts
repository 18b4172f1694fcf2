import type { Clock, Ids, Logger, Random, Timers } from '@orrery/runtime';
import type { Log, LogOptions } from '../bus.ts';
import { SharedFeed } from '../messaging/shared-feed.ts';
import { WireBus, type WireBusParts } from '../messaging/wire-bus.ts';
import type { Streams } from '../streams/streams.ts';
import { subjectToken } from '../subjects.ts';
import { JetStreamApi } from './jet-stream-api.ts';
import type { NatsAuth } from './nats-auth.ts';
import { NatsLog } from './nats-log.ts';
import { NatsStreams } from './nats-streams.ts';
import type { NatsTls } from './nats-tls.driver.ts';
import type { NatsWire } from './nats-wire.ts';
import { PollRounds } from './poll-rounds.ts';
import { missingSettings } from './server-settings.ts';
import { syncThrough } from './sync-requests.ts';

/** How to connect to NATS. */
export interface NatsBusOptions {
  /** `host:port` of each server, the nearest first; with `tls://` before it, only by TLS. */
  readonly servers: readonly string[];
  /** The NATS user. */
  readonly user: string;
  /** The name under which it logs in. Default: `user`. */
  readonly login?: string;
  /** That user's password. */
  readonly password: string;
  /** Replaces `login` and `password` at each connection, so that they can be rotated. */
  currentLogin?(): { readonly login?: string; readonly password: string } | undefined;
  /** Credentials in files. With them, `user` only names the connection, and `password` is ignored. */
  readonly auth?: NatsAuth;
  /** Only by TLS, and how. Left out: as `servers` says, with the authorities that Node knows. */
  readonly tls?: NatsTls;
  /** For timeouts and reconnects. */
  readonly timers: Timers;
  /** The clock of those timers. */
  readonly clock: Clock;
  /** Makes unique names. */
  readonly ids: Ids;
  /** For the jitter of backoffs. */
  readonly random: Random;
  /** Gets connection problems. */
  readonly logger: Logger;
  /** How long `connect` waits for a broker that is not up yet. Default 30,000. Once connected, it reconnects for ever. */
  readonly connectTimeoutMs?: number;
  /** The user may read whole logs: all its readers with a filter then share one JetStream consumer. Default: each has its own. */
  readonly sharesConsumer?: boolean;
  /** A launcher syncs the streams of events on request, and emits wait for it. Default: only the server syncs them. */
  readonly requestsSyncs?: boolean;
}

/** A bus on one NATS server or a cluster of them, 2.9 or later, with JetStream. */
export class NatsBus extends WireBus {
  /** Streams of users' events. */
  readonly streams: Streams;
  private readonly closed = new AbortController();
  private readonly jetStream: JetStreamApi;
  private readonly pollRounds: PollRounds;
  /** By the name of the log. */
  private readonly sharedFeeds = new Map<string, SharedFeed>();

  private constructor(
    parts: WireBusParts,
    private readonly natsWire: NatsWire,
    private readonly options: NatsBusOptions,
  ) {
    super(parts);
    this.jetStream = new JetStreamApi(this.requester, parts.timers, options.random, natsWire);
    this.pollRounds = new PollRounds(options);
    const sync = options.requestsSyncs ? syncThrough(this.requester, options) : undefined;
    this.streams = new NatsStreams(natsWire, this.jetStream, parts.timers, this.closed.signal, sync);
  }

  /**
   * Throws `BrokerUnreachableError` when no broker answers in time, `BrokerTlsError` when certificates do not hold, and the broker's own error when it
   * refuses the user.
   */
  static async connect(options: NatsBusOptions): Promise<NatsBus> {
    const { timers, logger, ids, user } = options;
    // Loaded here, so that who stays in memory does not pay for the client library.
    const [{ dial }, { NatsWire }] = await Promise.all([import('./nats-dial.ts'), import('./nats-wire.ts')]);
    const connection = await dial(options);
    const inbox = `_INBOX.${subjectToken(user)}.${ids.suffix(12)}`;
    const wire = new NatsWire(connection, inbox, options);
    for (const missing of missingSettings(connection.info)) logger.warn('the NATS server lacks a setting', { missing });
    return new NatsBus({ wire, timers, logger, clock: options.clock }, wire, options);
  }

  /** NATS has refused the credentials, and has not accepted them since. */
  get isRejected(): boolean {
    return this.natsWire.isRejected;
  }

  /** Makes nothing yet: the first append makes the stream, for which only the log's writer has the permission. */
  async log(name: string, options: LogOptions): Promise<Log> {
    this.mustBeOpen();
    const { timers, clock, random, ids, logger, sharesConsumer } = this.options;
    const { natsWire: wire, requester, jetStream, logConsumers: consumers, pollRounds } = this;
    const host = { timers, clock, random, ids, logger };
    const parts = {
      ...host,
      name,
      options,
      wire,
      requester,
      jetStream,
      consumers,
      pollRounds,
      closed: this.closed.signal,
    };
    if (sharesConsumer && !this.sharedFeeds.has(name))
      this.sharedFeeds.set(name, new SharedFeed(new NatsLog(parts), timers));
    return new NatsLog(parts, this.sharedFeeds.get(name));
  }

  protected override stopLogs(): void {
    this.closed.abort();
  }
}
