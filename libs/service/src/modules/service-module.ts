import type { DynamicModule, Type } from '@nestjs/common';
import type { Bus, Subjects } from '@orrery/bus';
import type { Host } from '@orrery/runtime';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import type { ServiceContext } from '../service.ts';
import { token } from './providers.ts';

/** Injection tokens of what every service gets. */
export const HOST = token<Host>('HOST');
/** Injects the service's connection to the bus. */
export const BUS = token<Bus>('BUS');
/** Injects the cluster's `Subjects`. */
export const SUBJECTS = token<Subjects>('SUBJECTS');
export const INSTANCE = token<string>('INSTANCE');
export const METRICS = token<MetricsRegistry>('METRICS');
/** The five above together. */
export const CONTEXT = token<ServiceContext>('CONTEXT');
/** Injection token of the service's own configuration. A module gives it its type: `const DNS_CONFIG: Token<DnsConfig> = CONFIG`. */
export const CONFIG: symbol = Symbol('CONFIG');

/** The providers behind the tokens above. */
export function contextProviders<Config>(
  config: Config,
  context: ServiceContext,
): { provide: symbol; useValue: unknown }[] {
  return [
    { provide: CONFIG, useValue: config },
    { provide: HOST, useValue: context.host },
    { provide: BUS, useValue: context.bus },
    { provide: SUBJECTS, useValue: context.subjects },
    { provide: INSTANCE, useValue: context.instance },
    { provide: METRICS, useValue: context.metrics ?? new MetricsRegistry() },
    { provide: CONTEXT, useValue: context },
  ];
}

/** What loads the class, for each result of `serviceModule`. */
export const moduleLoaders = new WeakMap<object, () => Promise<Type>>();

/**
 * `Service.module` for a `@Module()` class: it and all modules that it imports can inject the tokens above. The class is loaded with the first
 * instance, so that reading a service's permissions or settings loads neither its code nor Nest.
 */
export function serviceModule(
  load: () => Promise<Type>,
): (config: unknown, context: ServiceContext) => Promise<DynamicModule> {
  let loaded: Promise<Type> | undefined;
  const loadOnce = () => (loaded ??= load());
  const module = async (config: unknown, context: ServiceContext) => {
    const providers = contextProviders(config, context);
    return { module: await loadOnce(), global: true, providers, exports: providers.map(({ provide }) => provide) };
  };
  moduleLoaders.set(module, loadOnce);
  return module;
}
