import { Module } from '@nestjs/common';
import {
  CONFIG,
  CONTEXT,
  HOST,
  Manager,
  provide,
  provideClass,
  provideManager,
  type Token,
  token,
} from '@orrery/service';
import type { Destination } from './destinations/destination.ts';
import { destinationsOf } from './destinations.ts';
import { LogCollector } from './log-collector.ts';
import { type LogCollectorConfig, logCollectorUser } from './log-collector-config.ts';

const COLLECTOR_CONFIG: Token<LogCollectorConfig> = CONFIG;
const DESTINATIONS = token<Destination[]>('DESTINATIONS');

/** Log files in, destinations out. */
@Module({
  providers: [
    provideManager(COLLECTOR_CONFIG, ({ kubeconfig }) => ({ user: logCollectorUser, kubeconfig })),
    provide(DESTINATIONS, [COLLECTOR_CONFIG, CONTEXT], destinationsOf),
    provideClass(LogCollector, [COLLECTOR_CONFIG, Manager, DESTINATIONS, HOST]),
  ],
})
export class LogCollectorModule {}
