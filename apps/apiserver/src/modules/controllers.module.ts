import { Module } from '@nestjs/common';
import { parseCidrs, ResourceTable } from '@orrery/api';
import { HOST, provide, token } from '@orrery/service';
import { extensionAuthenticationConfig } from '../aggregation/extension-authentication.ts';
import { PolicyKeeper } from '../authorization/rbac/policy-keeper.ts';
import { ClusterBootstrap } from '../bootstrap/cluster-bootstrap.ts';
import { ObjectCache } from '../cache/object-cache.ts';
import { DefinitionCatalog } from '../custom-resources/definition-catalog.ts';
import { DefinitionController } from '../custom-resources/definition-controller.ts';
import { DefaultObjectsKeeper } from '../flow-control/default-objects-keeper.ts';
import { SystemWriter } from '../registry/system-writer.ts';
import { PodRuleKeeper } from '../simulated-pods/pod-rule-keeper.ts';
import { AdmissionModule, POD_RULES } from './admission.module.ts';
import { HTTPS, PipelineModule } from './pipeline.module.ts';
import { RegistryModule } from './registry.module.ts';
import { httpsPortDefault, SERVER_CONFIG } from './server-config.ts';
import { StorageModule } from './storage.module.ts';

/** `undefined` where the resource is not served. */
export const CRD_CONTROLLER = token<DefinitionController | undefined>('CRD_CONTROLLER');
/** Where pods are simulated. */
export const POD_RULE_KEEPER = token<PodRuleKeeper | undefined>('POD_RULE_KEEPER');

/** The controllers that kube-apiserver runs itself: initial objects, address repair, and the status of CRDs and policies. */
@Module({
  imports: [StorageModule, AdmissionModule, RegistryModule, PipelineModule],
  providers: [
    provide(
      ClusterBootstrap,
      [SERVER_CONFIG, ResourceTable, SystemWriter, ObjectCache, HTTPS, HOST],
      (config, table, writer, cache, https, host) => {
        const settings = {
          advertiseAddress: config.advertiseAddress,
          usesLeases: config.endpointReconciler === 'lease',
          hasPeerServers: config.hasPeerServers === true,
          port: () => https?.endpointPort || config.https?.port || httpsPortDefault,
          serviceCidrs: parseCidrs(config.serviceCidr),
          extensionAuthentication: extensionAuthenticationConfig(config),
        };
        return new ClusterBootstrap(table, writer, cache, settings, host);
      },
    ),
    provide(
      PolicyKeeper,
      [ResourceTable, ObjectCache, SystemWriter, HOST],
      (table, cache, writer, { timers }) => new PolicyKeeper(table, cache, writer, timers),
    ),
    provide(
      DefaultObjectsKeeper,
      [ObjectCache, SystemWriter, HOST],
      (...parts) => new DefaultObjectsKeeper(ResourceTable.builtIn(), ...parts),
    ),
    provide(
      CRD_CONTROLLER,
      [DefinitionCatalog, ObjectCache, SystemWriter, HOST],
      ({ definitions }, ...parts) => definitions && new DefinitionController(definitions, ...parts),
    ),
    provide(
      POD_RULE_KEEPER,
      {
        config: SERVER_CONFIG,
        rules: POD_RULES,
        table: ResourceTable,
        cache: ObjectCache,
        writer: SystemWriter,
        host: HOST,
      },
      ({ config, rules, ...others }) =>
        rules && new PodRuleKeeper({ ...others, rules, installsDefinition: config.installsPodRules === true }),
    ),
  ],
  exports: [ClusterBootstrap, PolicyKeeper, DefaultObjectsKeeper, CRD_CONTROLLER, POD_RULE_KEEPER],
})
export class ControllersModule {}
