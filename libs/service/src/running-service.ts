import type { TracingConfig } from './tracing/tracing-config.ts';
import 'reflect-metadata';
import type { DynamicModule, INestMicroservice, LoggerService } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { statusv1 } from '@orrery/proto';
import { AbortedError, holdTime, type Logger } from '@orrery/runtime';
import { FaultSeams } from './faults/fault-seams.ts';
import { type InstanceFacts, InstanceStatus } from './instance/instance-status.ts';
import type { ServiceContext, Startable } from './service.ts';

/** What is the same for all instances in a process. */
export interface ProcessFacts {
  readonly processId: number;
  readonly version: string;
  /** The process runs this service only. */
  readonly ownProcess?: boolean;
}

/** A service that has started. */
export interface RunningService {
  readonly name: string;
  readonly instance: string;
  status(): statusv1.StatusResponse;
  /** Its registry and those of its `Measured` providers, in the Prometheus text format. */
  metrics(): string;
  /** What a scrape of `path` returns, such as a kubelet's `/metrics/cadvisor`; `undefined` if there is no such page. */
  metricsPage(path: string): Promise<string | undefined>;
  /** Ends what the service does, in the reverse order of its start. May be called twice. */
  stop(): Promise<void>;
}

/**
 * Starts a service as a Nest microservice on the bus and resolves when it is ready for work. It answers status questions from the first moment on. When it
 * fails to start, or `signal` aborts before it has, everything of it that has started is stopped, and the error is thrown.
 */
export async function startService<Config>(
  service: Startable<Config>,
  config: Config,
  context: ServiceContext,
  facts: ProcessFacts,
  signal?: AbortSignal,
): Promise<RunningService> {
  const { instance, host } = context;
  const logger = host.logger.child({ service: service.name, instance });
  const startedAtMs = host.clock.now();
  const ownProcess = facts.ownProcess === true || context.process !== undefined;
  const instanceFacts = { ...facts, service: service.name, instance, startedAtMs, ownProcess };
  const seams = new FaultSeams(context, config);
  const tracingConfig = service.tracing?.(config);
  const tracing =
    tracingConfig && (await holdTime(host.timers, startTracing(tracingConfig, service.name, seams.context)));
  const { app, status } = await holdTime(
    host.timers,
    createApplication(service.module(config, tracing?.context ?? seams.context), seams, instanceFacts, logger),
  );
  const stop = once(async () => {
    try {
      await seams.close(() => app.close());
    } finally {
      if (tracing) await holdTime(host.timers, tracing.stop());
    }
  });
  try {
    await listen(app, stop, signal);
  } catch (error) {
    // Nest runs no shutdown hooks by itself when a bootstrap hook fails.
    await stop().catch((reason: unknown) =>
      logger.error('a service that did not start did not stop', { error: reason }),
    );
    throw error;
  }
  status.starting = false;
  logger.info('service started', { tookMs: host.clock.now() - startedAtMs });
  return {
    name: service.name,
    instance,
    status: () => status.read(),
    metrics: () => status.metrics(),
    metricsPage: (path) => status.metricsPage(path),
    stop: once(async () => {
      await stop();
      logger.info('service stopped');
    }),
  };
}

/** Its code is loaded only where it is on. */
async function startTracing(config: TracingConfig, service: string, context: ServiceContext) {
  const { InstanceTracing } = await import('./tracing/instance-tracing.driver.ts');
  return new InstanceTracing(config, service, context);
}

interface Application {
  readonly app: INestMicroservice;
  readonly status: InstanceStatus;
}

/** Makes all providers; starts nothing. What only applications need is loaded with the first one: parts of a service are also used without. */
async function createApplication(
  module: DynamicModule | Promise<DynamicModule>,
  seams: FaultSeams,
  facts: InstanceFacts,
  logger: Logger,
): Promise<Application> {
  const { bus, subjects, instance, host } = seams.context;
  const { BusErrorFilter, BusServer } = await import('@orrery/bus/nest');
  const { instanceModule } = await import('./instance/instance-module.ts');
  const strategy = new BusServer(bus, subjects, { service: facts.service, instance });
  const app = await NestFactory.createMicroservice(instanceModule(await module, strategy, facts, host.logger, seams), {
    strategy,
    logger: new NestLogger(logger),
    abortOnError: false,
  });
  // Nest would look for its package for web sockets at each start, on the disk, while the cluster's time goes on.
  Object.defineProperty(app, 'loadSocketModule', { value: async () => undefined });
  app.useGlobalFilters(new BusErrorFilter());
  return { app, status: app.get(InstanceStatus) };
}

/** Resolves when the application has started; `signal` has it stop while it does. */
async function listen(app: INestMicroservice, stop: () => Promise<void>, signal?: AbortSignal): Promise<void> {
  // What goes wrong is thrown by the next call.
  const abort = (): void => void stop().catch(() => undefined);
  signal?.addEventListener('abort', abort);
  try {
    if (!signal?.aborted) await app.listen();
    if (signal?.aborted) throw new AbortedError('the start of a service');
  } finally {
    signal?.removeEventListener('abort', abort);
  }
}

function once(work: () => Promise<void>): () => Promise<void> {
  let done: Promise<void> | undefined;
  return () => {
    done ??= work();
    return done;
  };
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
