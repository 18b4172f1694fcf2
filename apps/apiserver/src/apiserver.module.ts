import { Module } from '@nestjs/common';
import { HOST, type Part, provide, provideClass } from '@orrery/service';
import { ApiAggregation } from './aggregation/api-aggregation.ts';
import { ApiServer } from './api-server.ts';
import { ComponentAuthorization } from './authorization/component-authorization.ts';
import { NodeReferences } from './authorization/node/node-references.ts';
import { PolicyKeeper } from './authorization/rbac/policy-keeper.ts';
import { RbacPolicy } from './authorization/rbac/rbac-policy.ts';
import { ClusterBootstrap } from './bootstrap/cluster-bootstrap.ts';
import { ObjectCache } from './cache/object-cache.ts';
import { DefaultObjectsKeeper } from './flow-control/default-objects-keeper.ts';
import { FlowController } from './flow-control/flow-controller.ts';
import { BusFace } from './http/bus-face.ts';
import { AdmissionModule, STATIC_MANIFESTS } from './modules/admission.module.ts';
import { AUTHENTICATION, AuthenticationModule } from './modules/authentication.module.ts';
import { AuthorizationModule, CONFIGURED_AUTHORIZATION } from './modules/authorization.module.ts';
import { ControlModule, STATE_SERVER } from './modules/control.module.ts';
import { ControllersModule, CRD_CONTROLLER, POD_RULE_KEEPER } from './modules/controllers.module.ts';
import { AUDIT, HTTPS, PipelineModule } from './modules/pipeline.module.ts';
import { RegistryModule } from './modules/registry.module.ts';
import { RoutesModule } from './modules/routes.module.ts';
import { ENCRYPTION, ETCD, StorageModule } from './modules/storage.module.ts';
import { KUBELETS, WebhooksModule } from './modules/webhooks.module.ts';
import { RequestLogKeeper } from './request-log/request-log-keeper.ts';
import { SERVER_PARTS } from './server-parts.ts';
import { AddressRepair } from './service-addresses/address-repair.ts';
import { HttpsWebhookClient } from './webhooks/https-webhook-client.driver.ts';

/** The API server, from storage up. No part starts by itself: `ApiServer` starts them in order, and stops them in reverse. */
@Module({
  imports: [
    StorageModule,
    WebhooksModule,
    AuthorizationModule,
    AdmissionModule,
    RegistryModule,
    AuthenticationModule,
    RoutesModule,
    ControlModule,
    PipelineModule,
    ControllersModule,
  ],
  providers: [
    provide(
      SERVER_PARTS,
      {
        etcd: ETCD,
        encryption: ENCRYPTION,
        cache: ObjectCache,
        requestLog: RequestLogKeeper,
        webhooks: HttpsWebhookClient,
        authorization: CONFIGURED_AUTHORIZATION,
        components: ComponentAuthorization,
        staticManifests: STATIC_MANIFESTS,
        rbac: RbacPolicy,
        nodeReferences: NodeReferences,
        authentication: AUTHENTICATION,
        kubelets: KUBELETS,
        aggregation: ApiAggregation,
        audit: AUDIT,
        flowController: FlowController,
        https: HTTPS,
        busFace: BusFace,
        state: STATE_SERVER,
        bootstrap: ClusterBootstrap,
        roles: PolicyKeeper,
        keeper: DefaultObjectsKeeper,
        addressRepair: AddressRepair,
        definitions: CRD_CONTROLLER,
        podRules: POD_RULE_KEEPER,
      },
      (parts) => ({ ...parts, phase: { started: new Set<Part>(), stopping: false } }),
    ),
    provideClass(ApiServer, [SERVER_PARTS, HOST]),
  ],
})
export class ApiServerModule {}
