import type { Host } from '@orrery/runtime';
import type { Bus, LogOptions } from '../bus.ts';
import type { LogConsumers } from '../messaging/log-consumers.ts';
import type { JetStreamApi } from './jet-stream-api.ts';
import type { NatsWire } from './nats-wire.ts';
import type { PollRounds } from './poll-rounds.ts';

export interface NatsLogParts extends Pick<Host, 'timers' | 'clock' | 'random' | 'logger' | 'ids'> {
  readonly name: string;
  readonly options: LogOptions;
  readonly wire: NatsWire;
  readonly requester: Pick<Bus, 'request'>;
  readonly jetStream: JetStreamApi;
  readonly consumers: LogConsumers;
  readonly pollRounds: PollRounds;
  /** Aborts when the bus is closed. */
  readonly closed: AbortSignal;
}
