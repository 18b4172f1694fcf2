import type { UnitHealth } from '@orrery/service';
import type { BrokerUnit, StartRequest } from '../broker-unit.ts';
import type { KnownStreams } from './known-streams.ts';
import type { ServerCopy } from './server-copy.ts';

/** Starts, probes and repairs the NATS servers of one launcher. */
export interface BrokerCare {
  readonly known: KnownStreams;
  /** By the name of the server. */
  readonly copies: ReadonlyMap<string, ServerCopy>;
  start(): Promise<void>;
  stop(): Promise<void>;
  /** Decides when a server starts, and on which data. */
  admit(unit: BrokerUnit, request: StartRequest): Promise<void>;
  /** From a fresh probe. */
  healthOf(name: string): Promise<UnitHealth>;
  /** Something has happened to a server that should not wait for the next probe. */
  notice(event: 'started' | 'storeFailure'): void;
}
