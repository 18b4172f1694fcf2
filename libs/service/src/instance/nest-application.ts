import type { LoggerService } from '@nestjs/common';
import { ModulesContainer, NestFactory } from '@nestjs/core';
import { InstanceBusServer } from '@orrery/bus/nest';
import type { Logger } from '@orrery/runtime';
import type { Application, ApplicationParts } from './application.ts';
import { InstanceController } from './instance.controller.ts';
import { instanceModule } from './instance-module.ts';
import { InstanceOrders } from './instance-orders.ts';
import { InstanceStatus } from './instance-status.ts';

/** An instance as a Nest microservice on the bus. */
export async function nestApplication(parts: ApplicationParts): Promise<Application> {
  const { module, seams, facts, logger, nest, streams } = parts;
  const { bus, subjects, instance, host } = seams.context;
  const strategy = new InstanceBusServer(bus, subjects, { service: facts.service, instance });
  const container = nest?.core.ModulesContainer ?? ModulesContainer;
  const root = instanceModule(module, strategy, facts, host.logger, seams, container);
  const app = await (nest?.core.NestFactory ?? NestFactory).createMicroservice(root, {
    strategy,
    // Nest's logger is global, and that of a user's Nest is theirs.
    ...(!nest && { logger: new NestLogger(logger) }),
    abortOnError: false,
  });
  // Nest would look for its package for web sockets at each start, on the disk, while the cluster's time goes on.
  Object.defineProperty(app, 'loadSocketModule', { value: async () => undefined });
  const streamNames = streams?.map(({ name }) => name);
  if (streamNames) strategy.inspect([...app.get(container).values()], streamNames, host.logger);
  const status = app.get(InstanceStatus);
  const orders = app.get(InstanceOrders);
  const listen = () => {
    strategy.addUnenhanced(new InstanceController(status, orders, seams));
    return app.listen();
  };
  return { status, orders, listen, close: () => app.close() };
}

/** Nest reports its own start step by step; only its troubles concern an operator. */
class NestLogger implements LoggerService {
  constructor(private readonly logger: Logger) {}

  log(): void {}

  warn(message: unknown): void {
    this.logger.warn('nest warning', { message });
  }

  error(message: unknown, ...details: unknown[]): void {
    this.logger.error('nest error', { message, details });
  }
}
