import type { Clock, Ids, Logger, Random, Timers } from '@orrery/runtime';
import type { Bus, LogOptions } from '../bus.ts';
import type { LogConsumers } from '../messaging/log-consumers.ts';
import type { JetStreamApi } from './jet-stream-api.ts';
import type { NatsWire } from './nats-wire.ts';
import type { PollRounds } from './poll-rounds.ts';

export interface NatsLogParts {
  readonly name: string;
  readonly options: LogOptions;
  readonly wire: NatsWire;
  readonly requester: Pick<Bus, 'request'>;
  readonly jetStream: JetStreamApi;
  readonly timers: Timers;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly ids: Ids;
  readonly consumers: LogConsumers;
  readonly pollRounds: PollRounds;
  /** Aborts when the bus is closed. */
  readonly closed: AbortSignal;
}
