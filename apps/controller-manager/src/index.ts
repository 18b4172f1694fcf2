import { releaseChoiceOf } from '@orrery/api/objects';
import { type BuiltInService, inEachFamily, plannedMonitoring, serviceModule } from '@orrery/service';
import type { ControllerManagerConfig } from './config/controller-manager-config.ts';
import { controllerAccounts, controllerUser } from './leading/controller-accounts.ts';
import { certManagerAccount } from './simulated-certificate/cert-manager-account.ts';

export type { ControllerManagerConfig } from './config/controller-manager-config.ts';
export { UnknownControllerError } from './config/controller-selection.ts';
export { type ControllerDependencies, controllers } from './leading/controllers.ts';
export { enabledControllers } from './leading/enabled-controllers.ts';
export { firstPodCidrs } from './node-ipam/plan-pod-cidr.ts';
export { ObjectGraph } from './object-graph/object-graph.ts';
export { ttlAnnotations } from './ttl/plan-ttl.ts';
export { certManagerAccount };

/** kube-controller-manager: keeps the cluster as its objects say. */
export const controllerManagerService: BuiltInService<ControllerManagerConfig> = {
  name: 'controller-manager',
  user: 'system:kube-controller-manager',
  actsAs: [...new Set(Object.keys(controllerAccounts).map(controllerUser)), certManagerAccount.user],
  follows: 'everything',
  settings: (cluster) => ({
    clusterCidr: inEachFamily(cluster.network, 'clusterCidr').join(),
    leaderElect: true,
    certificateAuthority: cluster.certificates.authority.certificate,
    clusterSigning: cluster.certificates.authority,
    serviceAccountKey: cluster.certificates.serviceAccountKey,
    ...releaseChoiceOf(cluster),
    ...plannedMonitoring(cluster, 'controller-manager'),
  }),
  tracing: ({ tracing }) => tracing,
  module: serviceModule(async () => (await import('./controller-manager.module.ts')).ControllerManagerModule),
  haReplicas: 2,
  // Controllers remember what they have done, such as expected pods and deleted owners.
  restartsOnRestore: true,
  settingNames: {
    kubernetesVersion: true,
    featureGates: true,
    controllers: true,
    tracing: true,
    clusterCidr: true,
    certificateAuthority: true,
    clusterSigning: true,
    serviceAccountKey: true,
    legacyTokenCleanUpPeriodMs: true,
    terminatedPodGcThreshold: true,
    namespaceDeletionGracePeriodMs: true,
    localPods: true,
    leaderElect: true,
    kubeconfig: true,
    monitoring: true,
  },
};
