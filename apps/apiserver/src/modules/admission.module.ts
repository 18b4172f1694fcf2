import { Module } from '@nestjs/common';
import { ResourceTable } from '@orrery/api';
import { HOST, MetricsRegistry, provide, provideClass, token } from '@orrery/service';
import { AdmissionChain } from '../admission/admission.ts';
import { AdmissionReader } from '../admission/admission-reader.ts';
import { builtInPlugins } from '../admission/built-in-plugins.ts';
import { PodCertificateGuard } from '../admission/certificates/pod-certificate-guard.ts';
import { SignerAuthorization } from '../admission/certificates/signer-authorization.ts';
import { DeviceGuard } from '../admission/devices/device-guard.ts';
import { storedConfigurations } from '../admission/matching/configuration-source.ts';
import { RequestMatcher } from '../admission/matching/request-matcher.ts';
import { ServerNameGuard } from '../admission/node/server-name-guard.ts';
import { NodeVolumeGuard } from '../admission/node-volumes/node-volume-guard.ts';
import { selectPlugins } from '../admission/plugin-selection.ts';
import { ParamGuard } from '../admission/policy/param-guard.ts';
import { policyPlugins } from '../admission/policy/policy-plugins.ts';
import { EscalationGuard } from '../admission/rbac/escalation-guard.ts';
import { StaticManifests } from '../admission/static-manifests/static-manifests.ts';
import { webhookPlugins } from '../admission/webhook/webhook-plugins.ts';
import { Authorizer } from '../authorization/authorizer.ts';
import { RbacPolicy } from '../authorization/rbac/rbac-policy.ts';
import { ObjectCache } from '../cache/object-cache.ts';
import { DefinitionCatalog } from '../custom-resources/definition-catalog.ts';
import { ObjectVersions } from '../custom-resources/object-versions.ts';
import { AdmissionMetrics } from '../metrics/admission-metrics.ts';
import { MemoryLimit } from '../registry/memory-limit.ts';
import { ObjectLookup } from '../registry/object-lookup.ts';
import { ObjectStore } from '../registry/object-store.ts';
import { RequestLogKeeper } from '../request-log/request-log-keeper.ts';
import { OperatorAdmission } from '../simulated-pods/operator-admission.ts';
import { PodRuleAdmission } from '../simulated-pods/pod-rule-admission.ts';
import { PodRules } from '../simulated-pods/pod-rules.ts';
import { ObjectLeases } from '../storage/object-leases.ts';
import { AuthorizationModule } from './authorization.module.ts';
import { SERVER_CONFIG } from './server-config.ts';
import { STORE, StorageModule } from './storage.module.ts';
import { WEBHOOKS, WebhooksModule } from './webhooks.module.ts';

/** Where pods are simulated. */
export const POD_RULES = token<PodRules | undefined>('POD_RULES');
/** Where a plugin has a `staticManifestsDir`. */
export const STATIC_MANIFESTS = token<StaticManifests | undefined>('STATIC_MANIFESTS');

/** The admission chain, and the objects as its plugins read them. */
@Module({
  imports: [StorageModule, WebhooksModule, AuthorizationModule],
  providers: [
    provide(
      ObjectStore,
      [STORE, ObjectCache, ObjectVersions, HOST, SERVER_CONFIG],
      (store, cache, versions, host, { sharesObjects }) => {
        const memory = new MemoryLimit(() => cache.parts().reduce((sum, { part }) => sum + part.bytes, 0), host);
        return new ObjectStore(store, cache, new ObjectLeases(store, host.clock), versions, memory, sharesObjects);
      },
    ),
    provideClass(ObjectLookup, [ObjectCache, ObjectStore]),
    provide(
      POD_RULES,
      [SERVER_CONFIG, ObjectCache, ObjectLookup, DefinitionCatalog],
      ({ simulatedPodCidr }, ...parts) => (simulatedPodCidr === undefined ? undefined : new PodRules(...parts)),
    ),
    provide(STATIC_MANIFESTS, [SERVER_CONFIG, ResourceTable, HOST], ({ admission }, { release }, host) => {
      const manifests = new StaticManifests(admission?.configuration ?? {}, release, host);
      return manifests.isConfigured ? manifests : undefined;
    }),
    provide(
      AdmissionChain,
      {
        config: SERVER_CONFIG,
        catalog: DefinitionCatalog,
        cache: ObjectCache,
        objects: ObjectStore,
        lookup: ObjectLookup,
        versions: ObjectVersions,
        authorizer: Authorizer,
        rbac: RbacPolicy,
        client: WEBHOOKS,
        requestLog: RequestLogKeeper,
        podRules: POD_RULES,
        manifests: STATIC_MANIFESTS,
        registry: MetricsRegistry,
        host: HOST,
      },
      ({ config, catalog, rbac, requestLog, podRules, manifests, registry, ...parts }) => {
        const { cache, objects, lookup, authorizer, host } = parts;
        const matcher = new RequestMatcher(catalog, lookup);
        const metrics = new AdmissionMetrics(registry);
        const { release } = catalog.table;
        const reader = new AdmissionReader(ResourceTable.ofAnyVersion(release), lookup, cache);
        const shared = { ...parts, table: catalog, matcher, metrics, calls: requestLog.webhookCalls };
        const plugins = [
          ...builtInPlugins({
            reader,
            objects,
            authorizer,
            host,
            deletesDefaultNamespace: config.deletesDefaultNamespace,
          }),
          // Each of these plugins runs once for each source, static manifests first.
          ...[...(manifests ? [manifests] : []), storedConfigurations(cache)].flatMap((source) => [
            ...webhookPlugins({ ...shared, source }),
            ...policyPlugins({ ...shared, source }),
          ]),
        ];
        return new AdmissionChain([
          new EscalationGuard(rbac, authorizer),
          new ParamGuard(lookup, catalog, authorizer),
          new DeviceGuard(reader, authorizer),
          new NodeVolumeGuard(reader, catalog, objects, authorizer),
          new ServerNameGuard(reader),
          ...(release.has('podCertificateRequestsAreStable')
            ? [new PodCertificateGuard(new SignerAuthorization(authorizer), host.clock)]
            : []),
          ...selectPlugins(plugins, config.admission, release),
          // Last: webhooks may have changed images and labels.
          ...(podRules ? [new PodRuleAdmission(podRules, cache, host.clock)] : []),
          ...((config.marksOperators ?? config.simulatedPodCidr !== undefined)
            ? [new OperatorAdmission(rbac, ResourceTable.ofAnyVersion(release))]
            : []),
        ]);
      },
    ),
  ],
  exports: [ObjectStore, ObjectLookup, POD_RULES, STATIC_MANIFESTS, AdmissionChain],
})
export class AdmissionModule {}
