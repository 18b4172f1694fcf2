import type { Provider } from '@nestjs/common';
import { DeclarationError } from '@orrery/controller';
import type { OwnNest } from '@orrery/service';
import type { Operator } from '../operator/operator.ts';
import { injectedClasses, type ModuleParts, withInstances } from './operator.module.ts';
import { ModuleOverrides } from './overridden-module.ts';

/** What a test injects into reconcilers and webhooks. */
export interface Injection extends Pick<ModuleParts, 'imports' | 'providers'> {
  /** Providers that replace those with the same token, also within imported modules: `{ provide: Database, useValue: fake }`. */
  readonly overrides?: readonly Provider[];
  /** Your own `@nestjs/core`, for modules that inject its classes, such as `ModuleRef`. Default: Orrery's. */
  readonly nest?: Pick<OwnNest, 'core'>;
}

class InjectedModule {}

/** The operator with instances that a new Nest application has made. `close` runs that application's shutdown hooks. */
export async function injectedOperator(
  operator: Operator,
  { imports = [], providers = [], overrides = [], nest }: Injection,
): Promise<{ readonly operator: Operator; close(): Promise<void> }> {
  const classes = injectedClasses(operator);
  const replacements = new ModuleOverrides(overrides);
  const module = replacements.applyTo({ module: InjectedModule, imports, providers: [...providers, ...classes] });
  const factory = (nest?.core ?? (await import('@nestjs/core'))).NestFactory;
  const app = await factory.createApplicationContext(module, { logger: false, abortOnError: false });
  const [unused] = replacements.unused;
  if (unused !== undefined) {
    await app.close();
    const name = typeof unused === 'function' ? unused.name : String(unused);
    throw new DeclarationError(`"overrides" has ${name}, which no module provides: move it to "providers"`);
  }
  return {
    operator: withInstances(operator, new Map(classes.map((one) => [one, app.get(one)]))),
    close: () => app.close(),
  };
}
