import { token } from '@orrery/service';
import type { StaticManifests } from './admission/static-manifests/static-manifests.ts';
import type { ApiAggregation } from './aggregation/api-aggregation.ts';
import type { AuditBackends } from './audit/audit-backends.ts';
import type { Authentication } from './authentication/create-authentication.ts';
import type { ComponentAuthorization } from './authorization/component-authorization.ts';
import type { ConfiguredAuthorization } from './authorization/configuration/configured-authorization.ts';
import type { NodeReferences } from './authorization/node/node-references.ts';
import type { PolicyKeeper } from './authorization/rbac/policy-keeper.ts';
import type { RbacPolicy } from './authorization/rbac/rbac-policy.ts';
import type { ClusterBootstrap } from './bootstrap/cluster-bootstrap.ts';
import type { ObjectCache } from './cache/object-cache.ts';
import type { StateServer } from './control/state-server.ts';
import type { DefinitionController } from './custom-resources/definition-controller.ts';
import type { Encryption } from './encryption/encryption.ts';
import type { DefaultObjectsKeeper } from './flow-control/default-objects-keeper.ts';
import type { FlowController } from './flow-control/flow-controller.ts';
import type { BusFace } from './http/bus-face.ts';
import type { HttpsServer } from './http/https-server.driver.ts';
import type { EtcdParts } from './modules/storage.module.ts';
import type { NodeConnection } from './node-proxy/node-connection.driver.ts';
import type { RequestLogKeeper } from './request-log/request-log-keeper.ts';
import type { ServerPhase } from './server-info/server-checks.ts';
import type { AddressRepair } from './service-addresses/address-repair.ts';
import type { PodRuleKeeper } from './simulated-pods/pod-rule-keeper.ts';
import type { HttpsWebhookClient } from './webhooks/https-webhook-client.driver.ts';

/** The parts that are started and stopped. */
export interface ApiServerParts {
  /** Where an etcd cluster keeps the objects. */
  readonly etcd: EtcdParts | undefined;
  readonly authentication: Authentication;
  /** Reads the file that says who decides. */
  readonly authorization: ConfiguredAuthorization | undefined;
  /** The permissions of services that upstream does not have. */
  readonly components: ComponentAuthorization;
  readonly staticManifests: StaticManifests | undefined;
  readonly encryption: Encryption | undefined;
  readonly cache: ObjectCache;
  readonly requestLog: RequestLogKeeper;
  /** Follow what authorization depends on. */
  readonly rbac: RbacPolicy;
  readonly nodeReferences: NodeReferences;
  readonly bootstrap: ClusterBootstrap;
  /** Makes the default roles. */
  readonly roles: PolicyKeeper;
  readonly addressRepair: AddressRepair;
  readonly definitions: DefinitionController | undefined;
  /** Where pods are simulated. */
  readonly podRules: PodRuleKeeper | undefined;
  readonly webhooks: HttpsWebhookClient;
  readonly aggregation: ApiAggregation;
  readonly flowController: FlowController;
  readonly keeper: DefaultObjectsKeeper;
  readonly audit: AuditBackends | undefined;
  readonly busFace: BusFace;
  /** With the control API. */
  readonly state: StateServer | undefined;
  /** How logs, exec and port-forward reach nodes. */
  readonly kubelets: NodeConnection | undefined;
  readonly https: HttpsServer | undefined;
  /** Shown by the health endpoints. */
  readonly phase: ServerPhase;
}

export const SERVER_PARTS = token<ApiServerParts>('SERVER_PARTS');
