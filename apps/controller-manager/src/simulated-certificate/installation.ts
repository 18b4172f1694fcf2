import type { Pod } from '@orrery/api/objects';
import { certManagerPartOf } from '@orrery/api/simulation';
import type { ControllerManagerConfig } from '../config/controller-manager-config.ts';

/** The flags of cert-manager's controller that are honoured. */
export interface Installation {
  /** Where the Secrets of ClusterIssuers are. */
  readonly clusterResourceNamespace: string;
  /** A Secret is deleted with its Certificate. */
  readonly ownsSecrets: boolean;
}

/** A subchart's alias changes the label, and a mirror may rename the image. */
export function isCertManagerController(pod: Pod | undefined): boolean {
  return (
    pod?.metadata.labels?.['app.kubernetes.io/name'] === 'cert-manager' ||
    pod?.spec.containers.some(({ image }) => certManagerPartOf(image) === 'controller') === true
  );
}

/**
 * `undefined` where cert-manager is not simulated. Its CRDs alone count only in a cluster with local binaries: other suites install them to play
 * cert-manager themselves.
 */
export function simulatedInstallation(
  pods: readonly Pod[],
  localPods: ControllerManagerConfig['localPods'],
): Installation | undefined {
  const controllers = pods.filter(isCertManagerController);
  const containers = controllers.flatMap(({ spec }) => spec.containers);
  if (containers.some(({ image = '' }) => localPods?.hasImages || localPods?.isMapped(image))) return undefined;
  if (controllers.length === 0 && !localPods?.hasMappings) return undefined;
  const args = containers.flatMap(({ args = [] }) => args).join(' ');
  const [, named] = /--cluster-resource-namespace[= ]([a-z\d-]+)/.exec(args) ?? [];
  return {
    clusterResourceNamespace: named ?? controllers[0]?.metadata.namespace ?? 'cert-manager',
    ownsSecrets: /--enable-certificate-owner-ref(=true)?( |$)/.test(args),
  };
}
