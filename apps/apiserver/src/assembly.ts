import { parseCidrs, ResourceTable, servedRows } from '@orrery/api';
import type { Bus, Subjects } from '@orrery/bus';
import type { Host } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import { PolicyStatusController } from './admission/policy/policy-status-controller.ts';
import { ApiAggregation } from './aggregation/api-aggregation.ts';
import { extensionAuthenticationConfig } from './aggregation/extension-authentication.ts';
import { assembleAuthentication } from './assemble-authentication.ts';
import { assembleAuthorization } from './assemble-authorization.ts';
import { assembleRegistry } from './assemble-registry.ts';
import type { AuditBackends } from './audit/audit-backends.ts';
import type { Authentication } from './authentication/create-authentication.ts';
import type { ConfiguredAuthorization } from './authorization/configuration/configured-authorization.ts';
import { NodeAuthorization } from './authorization/node/node-authorization.ts';
import { NodeReferences } from './authorization/node/node-references.ts';
import { PolicyKeeper } from './authorization/rbac/policy-keeper.ts';
import { RbacAuthorization } from './authorization/rbac/rbac-authorization.ts';
import { RbacPolicy } from './authorization/rbac/rbac-policy.ts';
import { ClusterBootstrap } from './bootstrap/cluster-bootstrap.ts';
import { ObjectCache } from './cache/object-cache.ts';
import type { ApiServerConfig } from './config/api-server-config.ts';
import { ConversionWebhook } from './custom-resources/conversion-webhook.ts';
import { DefinitionCatalog, withDefinitionRules } from './custom-resources/definition-catalog.ts';
import { DefinitionController } from './custom-resources/definition-controller.ts';
import { ObjectVersions } from './custom-resources/object-versions.ts';
import { Encryption } from './encryption/encryption.ts';
import { DefaultObjectsKeeper } from './flow-control/default-objects-keeper.ts';
import type { FlowController } from './flow-control/flow-controller.ts';
import { BusFace } from './http/bus-face.ts';
import { HttpsServer } from './http/https-server.driver.ts';
import { whenFilled } from './http/when-filled.ts';
import { registerServerMetrics } from './metrics/server-metrics.ts';
import { StorageMetrics } from './metrics/storage-metrics.ts';
import type { NodeConnection } from './node-proxy/node-connection.driver.ts';
import { assemblePipeline } from './pipeline/assemble-pipeline.ts';

import { HealthRoutes } from './server-info/health-routes.ts';
import { IssuerDiscovery } from './server-info/issuer-discovery.ts';
import { OpenApiEndpoints } from './server-info/open-api-endpoints.ts';
import { PathRoutes } from './server-info/path-routes.ts';
import { type ServerPhase, serverChecks } from './server-info/server-checks.ts';
import { addedRanges } from './service-addresses/added-ranges.ts';
import { AddressAllocator } from './service-addresses/address-allocator.ts';
import { AddressClaims } from './service-addresses/address-claims.ts';
import { AddressRepair } from './service-addresses/address-repair.ts';
import { ServiceAddressHook } from './service-addresses/service-address-hook.ts';
import { BackendWarnings } from './simulated-backends/backend-warnings.ts';
import { SimulatedBackends } from './simulated-backends/simulated-backends.ts';
import { withSimulatedWebhooks } from './simulated-backends/simulated-webhooks.ts';
import { PodRuleKeeper } from './simulated-pods/pod-rule-keeper.ts';
import { assembleStorage, type EtcdParts } from './storage/assemble-storage.ts';
import { assembleRoutes } from './subresources/assemble-routes.ts';
import { HttpsWebhookClient } from './webhooks/https-webhook-client.driver.ts';
import { withLocalWebhooks } from './webhooks/local-webhooks.ts';
import { ServiceResolver } from './webhooks/service-resolver.ts';
import { SimulatedAddresses } from './webhooks/simulated-addresses.ts';

/** The parts that are started and stopped. */
export interface ApiServerParts {
  /** Where an etcd cluster keeps the objects. */
  readonly etcd: EtcdParts | undefined;
  readonly authentication: Authentication;
  /** Reads the file that says who decides. */
  readonly authorization: ConfiguredAuthorization | undefined;
  readonly encryption: Encryption | undefined;
  readonly cache: ObjectCache;
  /** Follow what authorization depends on. */
  readonly rbac: RbacPolicy;
  readonly nodeReferences: NodeReferences;
  readonly bootstrap: ClusterBootstrap;
  /** Makes the default roles. */
  readonly roles: PolicyKeeper;
  readonly addressRepair: AddressRepair;
  readonly definitions: DefinitionController | undefined;
  readonly policyStatus: PolicyStatusController | undefined;
  /** Where pods are simulated. */
  readonly podRules: PodRuleKeeper | undefined;
  readonly webhooks: HttpsWebhookClient;
  readonly aggregation: ApiAggregation;
  readonly flowController: FlowController;
  readonly keeper: DefaultObjectsKeeper;
  readonly audit: AuditBackends | undefined;
  readonly busFace: BusFace;
  /** How logs, exec and port-forward reach nodes. */
  readonly kubelets: NodeConnection | undefined;
  readonly https: HttpsServer | undefined;
  /** Shown by the health endpoints. */
  readonly phase: ServerPhase;
}

const httpsPortDefault = 6443;

/** Puts the API server together, from storage up to the faces. Starts nothing. */
export function assemble(config: ApiServerConfig, host: Host, bus: Bus, subjects: Subjects): ApiServerParts {
  const table = withDefinitionRules(new ResourceTable(servedRows(ResourceTable.builtIn(), config.runtimeConfig)));
  const metrics = new MetricsRegistry();
  const { store: kept, etcd } = assembleStorage({
    config,
    metrics: new StorageMetrics(metrics, host.clock),
    host,
    bus,
    subjects,
    publishedRevision: () => cache.revision,
  });
  const encryption = config.encryption && new Encryption(config.encryption, host, metrics);
  const store = encryption?.storeBefore(kept) ?? kept;
  const cache = new ObjectCache(store, encryption?.busBefore(bus) ?? bus, subjects, host);
  const catalog = new DefinitionCatalog(table, cache);
  registerServerMetrics(metrics, catalog, cache);
  const simulatedAddresses = new SimulatedAddresses(cache, config);
  const services = new ServiceResolver(cache, host.random, simulatedAddresses);
  const webhooks = new HttpsWebhookClient(services, host.timers);
  const warnings = new BackendWarnings(() => writer, host);
  const simulatedBackends: SimulatedBackends = new SimulatedBackends(services, warnings, config.simulatedBackends);
  const remoteWebhooks = withSimulatedWebhooks(webhooks, simulatedBackends, cache);
  const anyWebhooks = withLocalWebhooks(remoteWebhooks, config.localWebhooks, host.timers);
  const versions = new ObjectVersions(catalog, new ConversionWebhook(anyWebhooks, host));
  const rbac = new RbacPolicy(ResourceTable.builtIn(), cache);
  const nodeReferences = new NodeReferences(ResourceTable.builtIn(), cache);
  const { authorizer, configured: authorization } = assembleAuthorization({
    config,
    nodes: new NodeAuthorization(nodeReferences, () => cache.waitUntilFresh()),
    roles: new RbacAuthorization(rbac),
    metrics,
    host,
  });
  const claims = new AddressClaims(table, store, host);
  const serviceCidrs = parseCidrs(config.serviceCidr);
  const allocator = new AddressAllocator(claims, serviceCidrs, config.nodePortRange, host.random, () =>
    addedRanges(cache),
  );
  const hooks = [new ServiceAddressHook(allocator, claims)];
  const registry = assembleRegistry({
    config,
    catalog,
    store,
    cache,
    versions,
    authorizer,
    rbac,
    webhooks: anyWebhooks,
    hooks,
    metrics,
    host,
  });
  const { writer } = registry;
  const authentication = assembleAuthentication({ config, table, registry, host });
  const { routes, tokens, kubelets } = assembleRoutes({
    config,
    table,
    registry,
    cache,
    authorizer,
    services,
    simulatedAddresses,
    host,
    authenticator: authentication.requests,
  });

  let https: HttpsServer | undefined;
  const port = (): number => https?.port || config.https?.port || httpsPortDefault;
  const keeper = new DefaultObjectsKeeper(ResourceTable.builtIn(), cache, writer, host);
  const health: HealthRoutes = new HealthRoutes(
    serverChecks({ store, encryption, parts: () => parts, timers: host.timers }),
  );
  const serverAddress = `${config.advertiseAddress}:${config.https?.port ?? httpsPortDefault}`;
  const openApi = new OpenApiEndpoints(catalog, host.clock);
  const issuer = new IssuerDiscovery(tokens, authentication.serviceAccountKeys, serverAddress);
  const paths = new PathRoutes(catalog, serverAddress, health, openApi, issuer, () => metrics.text());
  const aggregation = new ApiAggregation({
    table,
    cache,
    writer,
    resolver: services,
    simulatedBackends,
    metrics,
    host,
    paths: (request) => paths.answer(request),
    proxyClient: config.proxyClient,
  });
  const { pipeline, flowController, audit } = assemblePipeline({
    resources: catalog,
    cache,
    authenticator: authentication.requests,
    authorizer,
    routes: {
      resource: routes.route,
      path: (request, _target, user) => aggregation.pathAnswer(request, user),
      isRemote: (path) => aggregation.isRemote(path),
      remote: (request, user) => aggregation.remoteAnswer(request, user),
    },
    audit: config.audit,
    registry: metrics,
    host,
  });
  if (config.https !== undefined) {
    const server = new HttpsServer(
      { ...config.https, proxyCertificateAuthority: config.authentication?.proxy?.certificateAuthority },
      whenFilled(cache, health, pipeline),
      host.timers,
    );
    host.death?.addEventListener('abort', () => void server.stop());
    https = server;
  }
  const bootstrap = new ClusterBootstrap(
    table,
    writer,
    cache,
    {
      advertiseAddress: config.advertiseAddress,
      port,
      serviceCidrs,
      extensionAuthentication: extensionAuthenticationConfig(config),
    },
    host,
  );
  const addressRepair = new AddressRepair(table, claims, cache, host);
  const definitions = catalog.definitions && new DefinitionController(catalog.definitions, cache, writer, host);
  const policyRow = table.find('admissionregistration.k8s.io', 'v1', 'validatingadmissionpolicies');
  const policyStatus = policyRow && new PolicyStatusController(policyRow, catalog, cache, writer, host);
  const installsDefinition = config.installsPodRules === true;
  const podRules =
    registry.podRules &&
    new PodRuleKeeper({ rules: registry.podRules, table, cache, writer, installsDefinition, host });
  const parts: ApiServerParts = {
    etcd,
    authentication,
    authorization,
    encryption,
    cache,
    rbac,
    nodeReferences,
    bootstrap,
    roles: new PolicyKeeper(table, cache, writer, host.timers),
    addressRepair,
    definitions,
    policyStatus,
    podRules,
    webhooks,
    aggregation,
    flowController,
    keeper,
    audit,
    busFace: new BusFace(bus, subjects, pipeline),
    kubelets,
    https,
    phase: { started: new Set(), stopping: false },
  };
  return parts;
}
