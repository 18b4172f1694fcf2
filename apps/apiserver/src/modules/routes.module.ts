import { Module } from '@nestjs/common';
import { ModuleRef } from '@nestjs/core';
import { ResourceTable } from '@orrery/api';
import { CONTEXT, HOST, MetricsRegistry, provide } from '@orrery/service';
import { AdmissionChain } from '../admission/admission.ts';
import { ApiAggregation } from '../aggregation/api-aggregation.ts';
import { ServiceAccountTokens } from '../authentication/service-account-tokens.driver.ts';
import { Authorizer } from '../authorization/authorizer.ts';
import { ObjectCache } from '../cache/object-cache.ts';
import { DefinitionCatalog } from '../custom-resources/definition-catalog.ts';
import { registerServerMetrics } from '../metrics/server-metrics.ts';
import { FieldTracker } from '../registry/field-tracker.ts';
import { ObjectDecoder } from '../registry/object-decoder.ts';
import { ObjectDeleter } from '../registry/object-deleter.ts';
import { ObjectLookup } from '../registry/object-lookup.ts';
import { ObjectReader } from '../registry/object-reader.ts';
import { ObjectStore } from '../registry/object-store.ts';
import { ObjectUpdater } from '../registry/object-updater.ts';
import { ResourceHandler } from '../registry/resource-handler.ts';
import { SystemWriter } from '../registry/system-writer.ts';
import { HealthRoutes } from '../server-info/health-routes.ts';
import { IssuerDiscovery } from '../server-info/issuer-discovery.ts';
import { OpenApiEndpoints } from '../server-info/open-api-endpoints.ts';
import { PathRoutes } from '../server-info/path-routes.ts';
import { type CheckedParts, serverChecks } from '../server-info/server-checks.ts';
import { serverZPages } from '../server-info/server-z-pages.ts';
import { SERVER_PARTS } from '../server-parts.ts';
import { SimulatedBackends } from '../simulated-backends/simulated-backends.ts';
import { KubeletUsages } from '../simulated-metrics/kubelet-usages.ts';
import { MetricsHandler } from '../simulated-metrics/metrics-handler.ts';
import { builtInRoutes } from '../subresources/built-in-routes.ts';
import { ResourceRoutes } from '../subresources/resource-routes.ts';
import { ServiceResolver } from '../webhooks/service-resolver.ts';
import { SimulatedAddresses } from '../webhooks/simulated-addresses.ts';
import { AdmissionModule } from './admission.module.ts';
import { AUTHENTICATION, AuthenticationModule } from './authentication.module.ts';
import { AuthorizationModule } from './authorization.module.ts';
import { RegistryModule } from './registry.module.ts';
import { httpsPortDefault, SERVER_CONFIG } from './server-config.ts';
import { ENCRYPTION, STORE, StorageModule } from './storage.module.ts';
import { KUBELETS, WebhooksModule } from './webhooks.module.ts';

/** What serves a request: a handler for each resource, the other paths, and extension API servers. */
@Module({
  imports: [StorageModule, WebhooksModule, AuthorizationModule, AdmissionModule, RegistryModule, AuthenticationModule],
  providers: [
    provide(
      MetricsHandler,
      [DefinitionCatalog, ObjectReader, CONTEXT],
      (catalog, reader, service) => new MetricsHandler(catalog, reader, new KubeletUsages(service)),
    ),
    provide(
      ResourceRoutes,
      {
        table: ResourceTable,
        cache: ObjectCache,
        objects: ObjectStore,
        lookup: ObjectLookup,
        admission: AdmissionChain,
        decoder: ObjectDecoder,
        fields: FieldTracker,
        reader: ObjectReader,
        updater: ObjectUpdater,
        deleter: ObjectDeleter,
        writer: SystemWriter,
        generic: ResourceHandler,
        authentication: AUTHENTICATION,
        authorizer: Authorizer,
        tokens: ServiceAccountTokens,
        services: ServiceResolver,
        simulatedAddresses: SimulatedAddresses,
        kubelets: KUBELETS,
        simulatedMetrics: MetricsHandler,
        host: HOST,
      },
      builtInRoutes,
    ),
    provide(HealthRoutes, [STORE, ENCRYPTION, ModuleRef, HOST], (store, encryption, modules, { timers }) => {
      // Looked up by each check: the checked parts depend on this module.
      const parts = () => modules.get<CheckedParts>(SERVER_PARTS, { strict: false });
      return new HealthRoutes(serverChecks({ store, encryption, parts, timers }));
    }),
    provide(
      PathRoutes,
      {
        config: SERVER_CONFIG,
        catalog: DefinitionCatalog,
        cache: ObjectCache,
        health: HealthRoutes,
        tokens: ServiceAccountTokens,
        authentication: AUTHENTICATION,
        metrics: MetricsRegistry,
        host: HOST,
      },
      ({ config, catalog, cache, health, tokens, authentication, metrics, host }) => {
        registerServerMetrics(metrics, catalog, cache);
        const address = `${config.advertiseAddress}:${config.https?.port ?? httpsPortDefault}`;
        const openApi = new OpenApiEndpoints(catalog, host.clock);
        const issuer = new IssuerDiscovery(tokens, authentication.serviceAccountKeys, address);
        return new PathRoutes(
          catalog,
          address,
          health,
          openApi,
          issuer,
          () => metrics.text(),
          serverZPages(config, host.clock),
        );
      },
    ),
    provide(
      ApiAggregation,
      {
        config: SERVER_CONFIG,
        paths: PathRoutes,
        table: ResourceTable,
        cache: ObjectCache,
        writer: SystemWriter,
        resolver: ServiceResolver,
        simulatedBackends: SimulatedBackends,
        metrics: MetricsRegistry,
        host: HOST,
      },
      ({ config, paths, ...others }) =>
        new ApiAggregation({
          ...others,
          paths: (request) => paths.answer(request),
          proxyClient: config.proxyClient,
          ownAddress: config.advertiseAddress,
        }),
    ),
  ],
  exports: [ResourceRoutes, HealthRoutes, ApiAggregation],
})
export class RoutesModule {}
