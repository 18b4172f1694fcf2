import type { DynamicModule } from '@nestjs/common';
import type { Logger } from '@orrery/runtime';
import type { FaultSeams } from '../faults/fault-seams.ts';
import type { OwnNest } from '../service.ts';
import type { InstanceOrders } from './instance-orders.ts';
import type { InstanceFacts, InstanceStatus } from './instance-status.ts';

/** The providers of one instance, created and not yet started. */
export interface Application {
  readonly status: InstanceStatus;
  readonly orders: InstanceOrders;
  /** Serves the instance's subjects and runs the bootstrap hooks. */
  listen(): Promise<unknown>;
  /** Runs the shutdown hooks, also during `listen` and after it has failed. */
  close(): Promise<void>;
}

export interface ApplicationParts {
  readonly module: DynamicModule;
  readonly seams: FaultSeams;
  readonly facts: InstanceFacts;
  readonly logger: Logger;
  readonly nest?: OwnNest | undefined;
  /** Only a user's service has them. */
  readonly streams?: readonly { readonly name: string }[] | undefined;
}
