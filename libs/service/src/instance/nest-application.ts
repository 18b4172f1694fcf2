import type { LoggerService } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { BusErrorFilter, BusServer } from '@orrery/bus/nest';
import type { Logger } from '@orrery/runtime';
import type { Application, ApplicationParts } from './application.ts';
import { instanceModule } from './instance-module.ts';
import { InstanceStatus } from './instance-status.ts';

/** An instance as a Nest microservice on the bus. */
export async function nestApplication({ module, seams, facts, logger, nest }: ApplicationParts): Promise<Application> {
  const { bus, subjects, instance, host } = seams.context;
  const strategy = new BusServer(bus, subjects, { service: facts.service, instance });
  const root = instanceModule(module, strategy, facts, host.logger, seams, nest?.core.ModulesContainer);
  const app = await (nest?.core.NestFactory ?? NestFactory).createMicroservice(root, {
    strategy,
    // Nest's logger is global, and that of a user's Nest is theirs.
    ...(!nest && { logger: new NestLogger(logger) }),
    abortOnError: false,
  });
  // Nest would look for its package for web sockets at each start, on the disk, while the cluster's time goes on.
  Object.defineProperty(app, 'loadSocketModule', { value: async () => undefined });
  app.useGlobalFilters(new BusErrorFilter());
  return { status: app.get(InstanceStatus), listen: () => app.listen(), close: () => app.close() };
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
