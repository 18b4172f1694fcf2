import type { TracingConfig } from './tracing/tracing-config.ts';
import 'reflect-metadata';
import type { DynamicModule } from '@nestjs/common';
import type { statusv1 } from '@orrery/proto';
import { AbortedError, holdTime } from '@orrery/runtime';
import { FaultSeams } from './faults/fault-seams.ts';
import type { Application, ApplicationParts } from './instance/application.ts';
import { moduleLoaders } from './modules/service-module.ts';
import type { ServiceContext, Startable } from './service.ts';
import { Symptoms } from './symptoms/symptoms.ts';

/** What is the same for all instances in a process. */
export interface ProcessFacts {
  readonly processId: number;
  readonly version: string;
  /** Of the image that it runs from. */
  readonly build?: string | undefined;
  /** The process runs this service only. */
  readonly ownProcess?: boolean;
  /** The instance is one of many on simulated nodes, and gets no Nest container of its own. */
  readonly inFleet?: boolean;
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
  /** Has it take the certificates and permissions of these settings. */
  renew(settings: unknown): void;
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
  const { inFleet, ...ofProcess } = facts;
  const instanceFacts = { ...ofProcess, service: service.name, instance, startedAtMs, ownProcess };
  const seams = new FaultSeams(context, config, facts.ownProcess ? new Symptoms(host.clock) : undefined);
  const tracingConfig = service.tracing?.(config);
  const tracing =
    tracingConfig && (await holdTime(host.timers, startTracing(tracingConfig, service.name, seams.context)));
  const app = await holdTime(
    host.timers,
    createApplication(
      service.module(config, tracing?.context ?? seams.context),
      { seams, facts: instanceFacts, logger, nest: service.nest, streams: service.streams },
      inFleet,
    ),
  );
  const { status } = app;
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
    renew: (settings) => app.orders.passOnCertificates(settings),
    stop: once(async () => {
      await stop();
      logger.info('service stopped');
    }),
  };
}

/** Loads what `startService` would, as far as that is known without a configuration. */
export async function loadCodeOf(module: Startable<never>['module'] | undefined, inFleet = false): Promise<void> {
  await (inFleet ? loadFleet() : loadNest());
  if (module) await moduleLoaders.get(module)?.();
}

/** Its code is loaded only where it is on. */
async function startTracing(config: TracingConfig, service: string, context: ServiceContext) {
  const { InstanceTracing } = await import('./tracing/instance-tracing.driver.ts');
  return new InstanceTracing(config, service, context);
}

/** Makes all providers; starts nothing. What only applications need is loaded with the first one: parts of a service are also used without. */
async function createApplication(
  module: DynamicModule | Promise<DynamicModule>,
  parts: Omit<ApplicationParts, 'module'>,
  inFleet = false,
): Promise<Application> {
  const create = await (inFleet ? loadFleet() : loadNest());
  return create({ ...parts, module: await module });
}

const loadFleet = once(async () => (await import('./instance/fleet-member.ts')).fleetMember);
const loadNest = once(async () => (await import('./instance/nest-application.ts')).nestApplication);

/** Resolves when the application has started; `signal` has it stop while it does. */
async function listen(app: Application, stop: () => Promise<void>, signal?: AbortSignal): Promise<void> {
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

function once<T>(work: () => Promise<T>): () => Promise<T> {
  let done: Promise<T> | undefined;
  return () => {
    done ??= work();
    return done;
  };
}
