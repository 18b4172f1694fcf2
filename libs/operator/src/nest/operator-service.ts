import type { DynamicModule } from '@nestjs/common';
import { CustomResourceDefinition } from '@orrery/api/objects';
import { mergedRights, PLAIN_HANDLERS, type PlainHandlers, repliesTo } from '@orrery/bus';
import { type ApiClient, BusApiClient, isFiltered, resourceName } from '@orrery/client';
import { followedTypes } from '@orrery/controller';
import { recoveryTimers } from '@orrery/runtime';
import { contextProviders, type Service, type ServiceContext } from '@orrery/service';
import { serviceRules } from '../manifests/rights.ts';
import { EventConsumers } from '../messages/event-consumers.ts';
import { CLIENT, messageClient } from '../messages/message-client.ts';
import { declaredMessagesOf } from '../messages/message-json.ts';
import { checkRoles, declaredStreamsOf, type MessageRoles, messageRights } from '../messages/message-roles.ts';
import { MessageServer } from '../messages/message-server.ts';
import type { Operator } from '../operator/operator.ts';
import type { RunOptions } from '../running/run-operator.driver.ts';
import { splitSharedWebhooks, withSharedWebhooks } from '../running/shared-webhooks.ts';
import { type ModuleParts, operatorModule } from './operator.module.ts';

/** The second argument of `operatorService`. */
export interface OperatorServiceOptions
  extends ModuleParts,
    MessageRoles,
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
  const servesWebhooks = operator.webhooks.length > 0;
  const { nest, emits, consumes, calls, answers, delivery, requestTimeoutMs, masksErrors, ...ofModule } = options;
  const roles = { nest, emits, consumes, calls, answers, delivery, requestTimeoutMs, masksErrors };
  checkRoles(name, roles);
  const user = `operator:${name}`;
  const { serves = [], sends = [], imports = [], providers = [], settings = {}, ...others } = ofModule;
  return {
    name,
    user,
    nest,
    servesWebhooks,
    streams: declaredStreamsOf(name, roles),
    messages: declaredMessagesOf(consumes, answers),
    settings: (cluster) => (servesWebhooks ? withSharedWebhooks(settings, name, cluster) : settings),
    apiRights: serviceRules(operator),
    follows: reconcilers
      .flatMap(({ settings }) => followedTypes(settings))
      .filter((type) => !isFiltered(type, operator.namespaces))
      .map(({ group, resource }) => ({ group, resource })),
    rights: ({ cluster }) =>
      mergedRights(messageRights(cluster, name, roles), {
        publish: [...(serves.length > 0 ? [repliesTo()] : []), ...sends.map((subject) => `${cluster}.${subject}`)],
        subscribe: serves.map((subject) => `${cluster}.${subject}`),
      }),
    module(all, context) {
      const { config, webhooks } = splitSharedWebhooks(all);
      const { bus, subjects, host, instance, address = '127.0.0.1' } = context;
      const api = new BusApiClient(bus, subjects, user, { timers: recoveryTimers(host), fieldManager: name });
      return operatorModule(
        { ...operator, namespace: 'kube-system' },
        {
          ...others,
          imports: [
            // With webhooks, the kinds are defined once those are served.
            ...(servesWebhooks ? [] : [definitionsModule(operator, api)]),
            ...messagesModules(name, roles, config, context),
            ...imports,
          ],
          providers: [...contextProviders(config, context), ...providers],
          cluster: { api, bus, subjects, host },
        },
        // A restarted instance takes its Lease back at once. A standby would see it expire during an advance of the clock.
        { address, webhooks, identity: instance, renewsInRealTime: this?.replicas === undefined },
      );
    },
  };
}

class MessagesModule {}

/** On the user's own Nest, every module can inject the client and the service's context. */
function messagesModules(name: string, roles: MessageRoles, config: unknown, context: ServiceContext): DynamicModule[] {
  if (roles.nest === undefined) return [];
  const shared = [
    ...contextProviders(config, context),
    { provide: CLIENT, useValue: messageClient(roles.nest, roles, context) },
  ];
  const useFactory = (delegate: (serve: PlainHandlers) => void) => {
    const consumers = new EventConsumers(name, roles, context);
    const server = new MessageServer(name, roles, context, consumers);
    delegate((_, handlers) => server.serve(handlers));
    return consumers;
  };
  const providers = [...shared, { provide: EventConsumers, inject: [PLAIN_HANDLERS], useFactory }];
  return [{ module: MessagesModule, global: true, providers, exports: shared.map(({ provide }) => provide) }];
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
