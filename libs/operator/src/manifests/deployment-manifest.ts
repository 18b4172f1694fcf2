import { Deployment } from '@orrery/api/objects';
import type { Operator } from '../operator/operator.ts';
import { type Manifest, manifest } from './manifest.ts';

/** Where an operator listens in its pod. */
export const ports = { monitoring: 8080, webhooks: 9443 };

export function labelsOf({ name }: Operator): Record<string, string> {
  return { 'app.kubernetes.io/name': name };
}

/** Its pods meet the `restricted` level of pod security. */
export function deploymentManifest(operator: Operator, image: string, replicas: number): Manifest {
  const { namespace, name } = operator;
  const labels = labelsOf(operator);
  const container = {
    name: 'operator',
    image,
    ports: [{ name: 'metrics', containerPort: ports.monitoring }],
    livenessProbe: { httpGet: { path: '/healthz', port: 'metrics' } },
    readinessProbe: { httpGet: { path: '/readyz', port: 'metrics' } },
    resources: { requests: { cpu: '10m', memory: '128Mi' } },
    securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } },
  };
  const securityContext = { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } };
  return manifest(Deployment, {
    metadata: { namespace, name },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { serviceAccountName: name, securityContext, containers: [container] } },
    },
  });
}
