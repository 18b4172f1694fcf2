import type { DynamicModule } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { BusServer } from '@orrery/bus/nest';
import type { Logger } from '@orrery/runtime';
import { FaultSeams } from '../faults/fault-seams.ts';
import { InstanceController } from './instance.controller.ts';
import { InstanceOrders } from './instance-orders.ts';
import { type InstanceFacts, InstanceStatus } from './instance-status.ts';
import { providersOf } from './providers-of.ts';

class InstanceModule {}

/** A service's own module, and what every instance has beside it. Its providers can have the `BusServer` injected. */
export function instanceModule(
  service: DynamicModule,
  server: BusServer,
  facts: InstanceFacts,
  logger: Logger,
  seams: FaultSeams,
): DynamicModule {
  return {
    module: InstanceModule,
    global: true,
    imports: [service],
    controllers: [InstanceController],
    exports: [BusServer],
    providers: [
      { provide: BusServer, useValue: server },
      { provide: FaultSeams, useValue: seams },
      {
        provide: InstanceStatus,
        inject: [ModulesContainer],
        useFactory: (modules: ModulesContainer) => new InstanceStatus(facts, () => providersOf(modules), seams),
      },
      {
        provide: InstanceOrders,
        inject: [ModulesContainer],
        useFactory: (modules: ModulesContainer) => new InstanceOrders(logger, () => providersOf(modules)),
      },
    ],
  };
}
