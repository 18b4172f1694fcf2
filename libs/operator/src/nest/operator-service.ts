import type { DynamicModule } from '@nestjs/common';
import { CustomResourceDefinition } from '@orrery/api/objects';
import { repliesTo } from '@orrery/bus';
import { type ApiClient, BusApiClient, resourceName } from '@orrery/client';
import { DeclarationError, followedTypes } from '@orrery/controller';
import { contextProviders, type Service } from '@orrery/service';
import { serviceRules } from '../manifests/rights.ts';
import type { Operator } from '../operator/operator.ts';
import type { RunOptions } from '../running/run-operator.driver.ts';
import { type ModuleParts, operatorModule } from './operator.module.ts';

/** The second argument of `operatorService`. */
export interface OperatorServiceOptions
  extends ModuleParts,
    Omit<RunOptions, 'cluster' | 'kubeconfig' | 'logger' | 'webhookUrl'> {
  /** The subjects of its controllers' message patterns, which the broker has to allow. */
  readonly serves?: readonly string[];
  /** The subjects that it sends to. */
  readonly sends?: readonly string[];
  /** Plain data that `CONFIG` injects. It is stored in the service's configuration file, where a deployment can override it. */
  readonly settings?: object;
}

/**
 * An operator as a service on an Orrery's bus, like Orrery's own: for `--service`, `moreServices` and `runService`. It needs no manifests: it defines its kinds when it
 * starts, and its rights in the API and at the broker are in the cluster's plan.
 */
export function operatorService(operator: Operator, options: OperatorServiceOptions = {}): Service<unknown> {
  const { name, reconcilers } = operator;
  if (operator.webhooks.length > 0) {
    throw new DeclarationError(
      `${name} has webhooks, which need its manifests: run it with OperatorModule or runOperator`,
    );
  }
  const user = `operator:${name}`;
  const { serves = [], sends = [], imports = [], providers = [], settings = {}, ...others } = options;
  return {
    name,
    user,
    settings: () => settings,
    apiRights: serviceRules(operator),
    follows: reconcilers
      .flatMap(({ settings }) => followedTypes(settings))
      .map(({ group, resource }) => ({ group, resource })),
    rights: ({ cluster }) => ({
      publish: [...(serves.length > 0 ? [repliesTo()] : []), ...sends.map((subject) => `${cluster}.${subject}`)],
      subscribe: serves.map((subject) => `${cluster}.${subject}`),
    }),
    module(config, context) {
      const { bus, subjects, host, instance } = context;
      const api = new BusApiClient(bus, subjects, user, { timers: host.timers, fieldManager: name });
      return operatorModule(
        { ...operator, namespace: 'kube-system' },
        {
          ...others,
          imports: [definitionsModule(operator, api), ...imports],
          providers: [...contextProviders(config, context), ...providers],
          cluster: { api, bus, subjects, host },
        },
        // A restarted instance takes its Lease back at once. A standby would see it expire during an advance of the clock.
        { identity: instance, renewsInRealTime: this?.replicas === undefined },
      );
    },
  };
}

class DefinitionsModule {}

/** Nest starts an imported module before its importer, so the kinds are there for the reconcilers. */
function definitionsModule({ kinds }: Operator, api: ApiClient): DynamicModule {
  const onApplicationBootstrap = async () => {
    for (const kind of kinds) {
      const key = { namespace: '', name: resourceName(kind) };
      await api.patch(CustomResourceDefinition, key, { type: 'apply', body: kind.definition, force: true });
    }
  };
  return { module: DefinitionsModule, providers: [{ provide: 'definitions', useValue: { onApplicationBootstrap } }] };
}
