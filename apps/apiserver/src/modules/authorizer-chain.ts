import type { Host } from '@orrery/runtime';
import type { MetricsRegistry } from '@orrery/service';
import { readKubeconfigServer } from '../admission/webhook/webhook-kubeconfig.ts';
import { credentialsProblem } from '../authentication/certificates/credentials-problem.ts';
import { AbacAuthorization } from '../authorization/abac/abac-authorization.ts';
import { alwaysAllow, alwaysDeny } from '../authorization/always-authorization.ts';
import type { AuthorizationMode } from '../authorization/authorization-mode.ts';
import { Authorizer } from '../authorization/authorizer.ts';
import { ComponentAuthorization } from '../authorization/component-authorization.ts';
import {
  AuthorizationConfigurationError,
  type AuthorizerConfiguration,
} from '../authorization/configuration/authorization-configuration.ts';
import { ConfiguredAuthorization } from '../authorization/configuration/configured-authorization.ts';
import { readAuthorizationConfiguration } from '../authorization/configuration/read-authorization-configuration.ts';
import { CountedAuthorization } from '../authorization/counted-authorization.ts';
import { MastersAuthorization } from '../authorization/masters-authorization.ts';
import { WebhookAuthorization } from '../authorization/webhook/webhook-authorization.ts';
import type { ApiServerConfig } from '../config/api-server-config.ts';
import { ConfigurationFault } from '../config/decode-configuration.ts';
import { machineFiles } from '../config/read-file.driver.ts';
import { AuthorizationMetrics } from '../metrics/authorization-metrics.ts';
import { ReloadMetrics } from '../metrics/reload-metrics.ts';
import { httpExchange } from '../remote-servers/http-exchange.driver.ts';
import { ServerAddressError } from '../remote-servers/review-post.ts';

export interface AuthorizationInputs {
  readonly config: ApiServerConfig;
  readonly nodes: AuthorizationMode;
  readonly roles: AuthorizationMode;
  readonly metrics: MetricsRegistry;
  readonly host: Host;
}

export interface Authorization {
  readonly authorizer: Authorizer;
  readonly components: ComponentAuthorization;
  /** Follows the configuration file, where there is one. */
  readonly configured: ConfiguredAuthorization | undefined;
}

/** Puts together what decides who may do what. Starts nothing. */
export function authorizerChain(inputs: AuthorizationInputs): Authorization {
  const { config, metrics, host } = inputs;
  const { abac, configurationFile, configuration } = config.authorization ?? {};
  const counters = new AuthorizationMetrics(metrics);
  const chain = (authorizers: readonly AuthorizerConfiguration[]): Authorizer =>
    new Authorizer(
      authorizers.map((one) => new CountedAuthorization(modeOf(one, inputs, counters), one.name, counters)),
    );
  const configured =
    configurationFile === undefined
      ? undefined
      : new ConfiguredAuthorization(
          configurationFile,
          ({ authorizers }) => chain(authorizers),
          machineFiles,
          new ReloadMetrics(metrics, 'authorization', host.clock),
          host,
        );
  const usual: AuthorizerConfiguration[] = [
    { type: 'Node', name: 'node' },
    { type: 'RBAC', name: 'rbac' },
    ...(abac ? [{ type: 'ABAC', name: 'abac' } as const] : []),
  ];
  const inline =
    configuration && readAuthorizationConfiguration(Buffer.from(JSON.stringify(configuration)), machineFiles);
  const components = new ComponentAuthorization(config.componentRights);
  const authorizer = new Authorizer([
    new MastersAuthorization(),
    components,
    configured ?? chain(inline?.authorizers ?? usual),
  ]);
  return { authorizer, components, configured };
}

/** Throws `AuthorizationConfigurationError`. */
function modeOf(
  { type, name, webhook }: AuthorizerConfiguration,
  { config, nodes, roles, host }: AuthorizationInputs,
  metrics: AuthorizationMetrics,
): AuthorizationMode {
  switch (type) {
    case 'Node':
      return nodes;
    case 'RBAC':
      return roles;
    case 'ABAC': {
      const rules = config.authorization?.abac;
      if (rules !== undefined) return new AbacAuthorization(rules);
      throw new AuthorizationConfigurationError('the authorizer of type ABAC needs an --authorization-policy-file');
    }
    case 'AlwaysAllow':
      return alwaysAllow;
    case 'AlwaysDeny':
      return alwaysDeny;
    case 'Webhook':
      return webhookMode(name, webhook, metrics, host);
    default:
      return type satisfies never;
  }
}

function webhookMode(
  name: string,
  webhook: AuthorizerConfiguration['webhook'],
  metrics: AuthorizationMetrics,
  host: Host,
): AuthorizationMode {
  const path = webhook?.connectionInfo.kubeConfigFile;
  if (webhook === undefined || path === undefined) {
    throw new AuthorizationConfigurationError(`the authorizer ${JSON.stringify(name)} names no kubeconfig`);
  }
  try {
    const access = readKubeconfigServer(path, (file) => machineFiles.read(file));
    const problem = credentialsProblem(access);
    if (problem !== undefined) throw new AuthorizationConfigurationError(`${path}: ${problem}`);
    return new WebhookAuthorization(
      {
        name,
        access,
        version: webhook.subjectAccessReviewVersion === 'v1' ? 'v1' : 'v1beta1',
        timeout: webhook.timeout,
        authorizedTtl: webhook.cacheAuthorizedRequests ? webhook.authorizedTTL : 0,
        unauthorizedTtl: webhook.cacheUnauthorizedRequests ? webhook.unauthorizedTTL : 0,
        onFailure: webhook.failurePolicy === 'Deny' ? 'deny' : 'noOpinion',
        matchConditions: webhook.matchConditions.map(({ expression }) => expression),
      },
      httpExchange(host.timers, { keepsConnections: true }),
      metrics,
      host,
    );
  } catch (cause) {
    if (!(cause instanceof ConfigurationFault || cause instanceof ServerAddressError)) throw cause;
    throw new AuthorizationConfigurationError(cause.message, { cause });
  }
}
