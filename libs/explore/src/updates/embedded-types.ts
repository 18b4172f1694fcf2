import type { Schema } from './sample-values.ts';

/**
 * A CRD has no type names, so Kubernetes' types are recognized by some of their properties. The first one stands for its type: most of its values are
 * valid, and leave pods running.
 */
const signatures: Readonly<Record<string, readonly string[]>> = {
  Affinity: ['nodeAffinity', 'podAffinity', 'podAntiAffinity'],
  Container: ['image', 'terminationMessagePath', 'stdinOnce'],
  DeploymentSpec: ['minReadySeconds', 'progressDeadlineSeconds', 'template'],
  EnvFromSource: ['prefix', 'configMapRef', 'secretRef'],
  EnvVar: ['value', 'name', 'valueFrom'],
  IngressSpec: ['ingressClassName', 'defaultBackend', 'rules'],
  JobSpec: ['backoffLimit', 'completions', 'template'],
  LabelSelector: ['matchLabels', 'matchExpressions'],
  Lifecycle: ['preStop', 'postStart'],
  PersistentVolumeClaimSpec: ['storageClassName', 'accessModes', 'volumeMode', 'dataSource'],
  PodSecurityContext: ['fsGroup', 'supplementalGroups', 'sysctls'],
  PodSpec: ['terminationGracePeriodSeconds', 'containers', 'hostPID'],
  Probe: ['periodSeconds', 'httpGet', 'tcpSocket'],
  ResourceRequirements: ['requests', 'limits'],
  SecurityContext: ['runAsUser', 'capabilities', 'privileged'],
  ServiceSpec: ['publishNotReadyAddresses', 'clusterIP', 'sessionAffinity'],
  StatefulSetSpec: ['revisionHistoryLimit', 'serviceName', 'template'],
  Toleration: ['key', 'effect', 'tolerationSeconds'],
  TopologySpreadConstraint: ['maxSkew', 'topologyKey', 'whenUnsatisfiable'],
  Volume: ['emptyDir', 'hostPath', 'persistentVolumeClaim'],
  VolumeMount: ['readOnly', 'mountPath', 'mountPropagation'],
};

/** The Kubernetes type that a schema describes, and the property to try first. */
export function embeddedTypeOf({
  properties = {},
}: Schema): { name: string; property: string | undefined } | undefined {
  const found = Object.entries(signatures).find(([, names]) => names.every((name) => name in properties));
  return found && { name: found[0], property: found[1][0] };
}
