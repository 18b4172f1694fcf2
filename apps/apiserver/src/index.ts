import { endsStreamsOf, repliesTo, withMembers } from '@orrery/bus';
import { type BuiltInService, deployedPorts, serviceModule } from '@orrery/service';
import type { ApiServerConfig } from './config/api-server-config.ts';
import { apiServerSettings } from './config/api-server-settings.ts';

export { PluginConfigurationError } from './admission/plugin-configurations.ts';
export {
  AdmissionConfigurationError,
  readAdmissionConfiguration,
} from './admission/read-admission-configuration.ts';
export { AuditPolicyError, readAuditPolicy } from './audit/read-audit-policy.ts';
export {
  AuthenticationConfigurationError,
  readAuthenticationConfiguration,
} from './authentication/jwt/read-authentication-configuration.ts';
export { AbacPolicyError, readAbacPolicy } from './authorization/abac/abac-policy.ts';
export { AuthorizationConfigurationError } from './authorization/configuration/authorization-configuration.ts';
export { readAuthorizationConfiguration } from './authorization/configuration/read-authorization-configuration.ts';
export type { InterceptedRequest, RequestInterceptor } from './client-faults/request-interceptor.ts';
export type { ApiServerConfig } from './config/api-server-config.ts';
export { machineFiles } from './config/read-file.driver.ts';
export { readTracingConfiguration } from './config/read-tracing-configuration.ts';
export { readEncryptionConfiguration } from './encryption/configuration/read-encryption-configuration.ts';
export { transformObjects, undecryptableKeys } from './encryption/lazy-key-check.ts';
export type { ApiResponse } from './http/api-response.ts';
export { chooseContainer, waitingText } from './node-proxy/container-choice.ts';
export { decryptHistory, startPastApiServer } from './past/lazy-past.ts';
export type { PastApiServer, PastEndpoint } from './past/past-api-server.ts';
export type { EtcdConfig } from './storage/etcd/etcd-config.ts';
export { type EtcdUrl, EtcdUrlError, parseEtcdUrl } from './storage/etcd/etcd-url.ts';
export type { LocalWebhooks } from './webhooks/local-webhooks.ts';

/** kube-apiserver: the door to everything that the cluster knows. */
export const apiServerService: BuiltInService<ApiServerConfig> = {
  name: 'apiserver',
  hasRealTimers: true,
  user: 'system:apiserver',
  apiRights: 'everything',
  follows: 'everything',
  rights: (subjects) => ({
    publish: [
      subjects.kv(),
      `${subjects.cluster}.kv.>`,
      subjects.controlApi(),
      endsStreamsOf('storage'),
      endsStreamsOf('orrery'),
      repliesTo(),
    ],
    subscribe: [...withMembers(subjects.apiOfAll()), subjects.snapshot(), `${subjects.cluster}.state.*`],
  }),
  settings: apiServerSettings,
  tracing: ({ tracing }) => tracing,
  module: serviceModule(async () => (await import('./apiserver.module.ts')).ApiServerModule),
  haReplicas: 3,
  deployment: { serves: { port: deployedPorts.api, to: 'anybody' } },
  settingNames: {
    kubernetesVersion: true,
    featureGates: true,
    https: true,
    advertiseAddress: true,
    endpointReconciler: true,
    hasPeerServers: true,
    dialsThroughKubelets: true,
    simulatedPodCidr: true,
    simulatedBackends: true,
    simulatedMetrics: true,
    installsPodRules: true,
    marksOperators: true,
    controlApi: true,
    serviceAccount: true,
    serviceAccountSigningEndpoint: true,
    authentication: true,
    authorization: true,
    localWebhooks: true,
    localPods: true,
    interceptor: true,
    serviceCidr: true,
    nodePortRange: true,
    runtimeConfig: true,
    kubelet: true,
    admission: true,
    deletesDefaultNamespace: true,
    audit: true,
    recordsCauses: true,
    sharesObjects: true,
    tracing: true,
    encryption: true,
    proxyClient: true,
    etcd: true,
    localEtcd: true,
    componentRights: true,
    certificateAuthority: true,
  },
};
