import { repliesTo } from '@orrery/bus';
import { BusApiClient } from '@orrery/client';
import { followedTypes } from '@orrery/controller';
import { contextProviders, type Service } from '@orrery/service';
import type { Operator } from '../operator/operator.ts';
import type { RunOptions } from '../running/run-operator.driver.ts';
import { type ModuleParts, OperatorModule } from './operator.module.ts';

export interface OperatorServiceOptions extends ModuleParts, Omit<RunOptions, 'cluster' | 'kubeconfig' | 'logger'> {
  /** The subjects of its controllers' message patterns, which the broker has to allow. */
  readonly serves?: readonly string[];
}

/** An operator as a service on an Orrery's bus, for `runService`. It acts as its service account, so its manifests are applied first. */
export function operatorService(operator: Operator, options: OperatorServiceOptions = {}): Service<unknown> {
  const { name, user, reconcilers } = operator;
  const { serves = [], providers = [], ...others } = options;
  return {
    name,
    user,
    follows: reconcilers
      .flatMap(({ settings }) => followedTypes(settings))
      .map(({ group, resource }) => ({ group, resource })),
    rights: ({ cluster }) => ({
      publish: serves.length > 0 ? [repliesTo()] : [],
      subscribe: serves.map((subject) => `${cluster}.${subject}`),
    }),
    module: (config, context) => {
      const { bus, subjects, host } = context;
      const api = new BusApiClient(bus, subjects, user, { timers: host.timers, fieldManager: name });
      return OperatorModule.register(operator, {
        ...others,
        providers: [...contextProviders(config, context), ...providers],
        cluster: { api, bus, subjects, host },
      });
    },
  };
}
