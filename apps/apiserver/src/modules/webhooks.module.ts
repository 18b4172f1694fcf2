import { Module } from '@nestjs/common';
import { ModuleRef } from '@nestjs/core';
import { HOST, provide, provideClass, token } from '@orrery/service';
import { ObjectCache } from '../cache/object-cache.ts';
import { ConversionWebhook } from '../custom-resources/conversion-webhook.ts';
import { ObjectVersions } from '../custom-resources/object-versions.ts';
import { NodeConnection } from '../node-proxy/node-connection.driver.ts';
import { PodRoutes } from '../node-proxy/pod-routes.ts';
import { SystemWriter } from '../registry/system-writer.ts';
import { RequestLogKeeper } from '../request-log/request-log-keeper.ts';
import { BackendWarnings } from '../simulated-backends/backend-warnings.ts';
import { SimulatedAdmission } from '../simulated-backends/simulated-admission.ts';
import { SimulatedBackends } from '../simulated-backends/simulated-backends.ts';
import { hasSimulatedConversion, withSimulatedWebhooks } from '../simulated-backends/simulated-webhooks.ts';
import { simulatedMetricsVersions } from '../simulated-metrics/metrics-rows.ts';
import { HttpsWebhookClient } from '../webhooks/https-webhook-client.driver.ts';
import { withLocalWebhooks } from '../webhooks/local-webhooks.ts';
import { ServiceResolver } from '../webhooks/service-resolver.ts';
import { SimulatedAddresses } from '../webhooks/simulated-addresses.ts';
import type { WebhookClient } from '../webhooks/webhook-client.ts';
import { SERVER_CONFIG } from './server-config.ts';
import { StorageModule } from './storage.module.ts';

/** How logs, exec and port-forward reach nodes. */
export const KUBELETS = token<NodeConnection | undefined>('KUBELETS');

/** Calls a webhook wherever it is: in this process, in a simulated pod, or over HTTPS. */
export const WEBHOOKS = token<WebhookClient>('WEBHOOKS');

/** Connections to the servers that objects name: admission and conversion webhooks, and extension API servers. */
@Module({
  imports: [StorageModule],
  providers: [
    provide(KUBELETS, [SERVER_CONFIG], ({ kubelet }) => kubelet && new NodeConnection(kubelet)),
    provideClass(PodRoutes, [ObjectCache, SERVER_CONFIG, KUBELETS]),
    provideClass(SimulatedAddresses, [ObjectCache, SERVER_CONFIG]),
    provide(
      ServiceResolver,
      [ObjectCache, SimulatedAddresses, PodRoutes, HOST],
      (cache, simulated, routes, { random }) => new ServiceResolver(cache, random, simulated, routes),
    ),
    provide(
      HttpsWebhookClient,
      [ServiceResolver, HOST],
      (services, { timers, clockFollowers }) => new HttpsWebhookClient(services, timers, clockFollowers),
    ),
    provide(SimulatedBackends, [SERVER_CONFIG, ServiceResolver, ModuleRef, HOST], (config, services, modules, host) => {
      // Looked up at its first use: the writer depends on admission, and so on this module.
      const warnings = new BackendWarnings(() => modules.get(SystemWriter, { strict: false }), host);
      return new SimulatedBackends(services, warnings, config.simulatedBackends, simulatedMetricsVersions(config));
    }),
    provideClass(SimulatedAdmission, [ServiceResolver, ObjectCache]),
    provide(
      WEBHOOKS,
      [SERVER_CONFIG, HttpsWebhookClient, SimulatedBackends, SimulatedAdmission, ObjectCache, HOST],
      (config, https, simulated, admission, cache, { timers }) =>
        withLocalWebhooks(withSimulatedWebhooks(https, simulated, admission, cache), config.localWebhooks, timers),
    ),
    provide(
      ObjectVersions,
      [WEBHOOKS, HOST, RequestLogKeeper, SimulatedBackends, ObjectCache, SERVER_CONFIG],
      (webhooks, host, { webhookCalls }, simulated, cache, { localWebhooks }) =>
        new ObjectVersions(new ConversionWebhook(webhooks, host, webhookCalls), (custom) =>
          hasSimulatedConversion(custom, simulated, cache, localWebhooks),
        ),
    ),
  ],
  exports: [
    KUBELETS,
    SimulatedAddresses,
    ServiceResolver,
    HttpsWebhookClient,
    SimulatedBackends,
    WEBHOOKS,
    ObjectVersions,
  ],
})
export class WebhooksModule {}
