import type { DynamicModule } from '@nestjs/common';
import { APP_FILTER, type ModulesContainer } from '@nestjs/core';
import { PLAIN_HANDLERS } from '@orrery/bus';
import { BusErrorFilter, BusServer, type InstanceBusServer } from '@orrery/bus/nest';
import type { Logger } from '@orrery/runtime';
import { FaultSeams } from '../faults/fault-seams.ts';
import { InstanceOrders } from './instance-orders.ts';
import { type InstanceFacts, InstanceStatus } from './instance-status.ts';
import { providersOf } from './providers-of.ts';

class InstanceModule {}

/** A service's own module, and what every instance has beside it. Its providers can have the `BusServer` injected. */
export function instanceModule(
  service: DynamicModule,
  server: InstanceBusServer,
  facts: InstanceFacts,
  logger: Logger,
  seams: FaultSeams,
  container: typeof ModulesContainer,
): DynamicModule {
  return {
    module: InstanceModule,
    global: true,
    imports: [service],
    exports: [BusServer, PLAIN_HANDLERS],
    providers: [
      // Nest registers the root module's filter first, and so tries it after all of the service's.
      { provide: APP_FILTER, useValue: new BusErrorFilter() },
      { provide: BusServer, useValue: server },
      { provide: PLAIN_HANDLERS, useValue: server.delegate.bind(server) },
      { provide: FaultSeams, useValue: seams },
      {
        provide: InstanceStatus,
        inject: [container],
        useFactory: (modules: ModulesContainer) => new InstanceStatus(facts, () => providersOf(modules), seams),
      },
      {
        provide: InstanceOrders,
        inject: [container],
        useFactory: (modules: ModulesContainer) => new InstanceOrders(logger, () => providersOf(modules)),
      },
    ],
  };
}
