import type { FactoryProvider } from '@nestjs/common';
import { provide, type Token } from '../modules/providers.ts';
import { CONTEXT } from '../modules/service-module.ts';
import { Manager, type ManagerOptions } from './manager.ts';

/** The `Manager` of a service, with options from its configuration. */
export function provideManager<Config>(
  config: Token<Config>,
  options: (config: Config) => ManagerOptions,
): FactoryProvider {
  return provide(Manager, [CONTEXT, config], (context, own) => new Manager(context, options(own as Config)));
}
