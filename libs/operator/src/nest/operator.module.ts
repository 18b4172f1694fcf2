import type { DynamicModule, ModuleMetadata } from '@nestjs/common';
import type { AnyReconciler } from '@orrery/controller';
import { isClass, type Operator } from '../operator/operator.ts';
import { OperatorInstance, type RunOptions, type ServiceIdentity } from '../running/run-operator.driver.ts';

/** The token under which an application finds its `RunningOperator`. */
export const OPERATOR = Symbol('OPERATOR');

/** What reconcilers and webhooks inject, and controllers beside them. */
export interface ModuleParts {
  /** Nest modules whose exports can be injected. */
  readonly imports?: ModuleMetadata['imports'];
  /** Further Nest providers. */
  readonly providers?: ModuleMetadata['providers'];
  /** Nest controllers, such as handlers of bus messages. */
  readonly controllers?: ModuleMetadata['controllers'];
}

/**
 * An operator in a Nest application: its classes are providers, and it starts and stops with the application. The module is plain data and loads nothing
 * of Nest, so it fits the application's own copy.
 */
// biome-ignore lint/complexity/noStaticOnlyClass: the form of a dynamic Nest module
export class OperatorModule {
  /** A Nest module that runs the operator for as long as the application does. */
  static register(operator: Operator, options: RunOptions & ModuleParts = {}): DynamicModule {
    return operatorModule(operator, options);
  }
}

export function operatorModule(
  operator: Operator,
  options: RunOptions & ModuleParts,
  service?: ServiceIdentity,
): DynamicModule {
  const { imports = [], providers = [], controllers = [], ...run } = options;
  const classes = injectedClasses(operator);
  const useFactory = (...made: object[]) =>
    new NestOperator(withInstances(operator, new Map(classes.map((one, index) => [one, made[index]]))), run, service);
  return {
    module: OperatorModule,
    imports,
    controllers,
    providers: [...providers, ...classes, { provide: OPERATOR, inject: classes, useFactory }],
    exports: [OPERATOR],
  };
}

class NestOperator extends OperatorInstance {
  readonly checkName = 'operator';

  onApplicationBootstrap(): Promise<void> {
    return this.start();
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.stop();
  }
}

export function injectedClasses({ reconcilers, webhooks }: Operator) {
  return [...reconcilers.map(({ source }) => source), ...webhooks].filter(isClass);
}

export function withInstances(operator: Operator, instances: ReadonlyMap<object, object | undefined>): Operator {
  return {
    ...operator,
    webhooks: operator.webhooks.map((webhook) => instances.get(webhook) ?? webhook),
    reconcilers: operator.reconcilers.map((reconciler) => {
      const instance = instances.get(reconciler.source) as AnyReconciler | undefined;
      return instance === undefined ? reconciler : { ...reconciler, make: () => instance };
    }),
  };
}
