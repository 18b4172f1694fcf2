import type { Container, Deployment, PodSpec, Service } from '@orrery/api/objects';
import type { ManifestDocument } from '@orrery/manifests';
import { certificateSecretOf, certManagerCrds, isOfCertManager } from './cert-manager.ts';
import type { OperatorContainer } from './find-operator.ts';
import { ofKind } from './installation.ts';
import { type DeployedOperator, type ManifestObject, manifestId, namespaceOf, operatorImage } from './scenario.ts';
import { serviceWebhooksOf } from './webhooks.ts';

interface DeploymentPlan extends Omit<DeployedOperator, 'mode' | 'mapping'> {
  readonly documents: readonly ManifestDocument[];
}

/** Adapts a project's manifests, so that one pod runs `command` and outlasts every fault. */
export function planDeployment(
  documents: readonly ManifestDocument[],
  operator: OperatorContainer,
  command: readonly string[],
): DeploymentPlan {
  const { deployment, container } = operator;
  const objects = documents.map(({ object }) => object);
  const services = ofKind<Service>(documents, 'Service').filter((service) => selects(service, deployment));
  const adapted = new Map<ManifestObject, ManifestObject>([[deployment, adaptDeployment(operator, command)]]);
  // The pod of a lost node is marked as not ready, although its process goes on.
  for (const service of services)
    adapted.set(service, { ...service, spec: { ...service.spec, publishNotReadyAddresses: true } } as Service);
  const portsOf = (object: ManifestObject) => services.flatMap((service) => webhookPorts(object, service, container));
  const own = objects.filter(
    (object) => object === deployment || isOfCertManager(object) || portsOf(object).length > 0,
  );
  const ports = [...new Set(objects.flatMap(portsOf))];
  const volumes = ports.length > 0 ? (deployment.spec.template.spec?.volumes ?? []) : [];
  return {
    documents: [
      ...certManagerCrds(documents),
      ...documents.map(({ object, origin }) => ({ object: adapted.get(object) ?? object, origin })),
    ],
    namespace: namespaceOf(deployment),
    name: deployment.metadata.name,
    webhookPorts: ports,
    servingSecrets: volumes.flatMap(({ secret }) => secret?.secretName ?? []),
    hostnames: services.map((service) => `${service.metadata.name}.${namespaceOf(service)}`),
    ownObjects: [...own, ...own.flatMap((object) => certificateSecretOf(object) ?? [])].map(manifestId),
  };
}

function adaptDeployment({ deployment, container }: OperatorContainer, command: readonly string[]): Deployment {
  const { template } = deployment.spec;
  const pod = template.spec as PodSpec;
  const containers = pod.containers.map((one) => (one === container ? adaptContainer(one, command) : one));
  const placement = without(pod, 'affinity', 'nodeSelector', 'topologySpreadConstraints', 'hostNetwork');
  const spec = { ...placement, containers, tolerations: [{ operator: 'Exists' as const }] };
  return {
    ...deployment,
    spec: { ...deployment.spec, replicas: 1, strategy: { type: 'Recreate' }, template: { ...template, spec } },
  };
}

/** Probes would fail while a fault keeps the process down. */
function adaptContainer(container: Container, command: readonly string[]): Container {
  return {
    ...without(container, 'livenessProbe', 'readinessProbe', 'startupProbe', 'lifecycle'),
    image: operatorImage,
    imagePullPolicy: 'IfNotPresent',
    ...(container.command && { command: withoutFlagsOf(command, container.command) }),
    ...(container.args && { args: withoutFlagsOf(command, container.args) }),
  };
}

/** The pod's arguments follow the user's, and would override them. */
function withoutFlagsOf(command: readonly string[], args: readonly string[]): string[] {
  const flagOf = (word = '') => /^--?(\w[^=]+)/.exec(word)?.[1];
  const isGiven = (word = '') => flagOf(word) !== undefined && command.some((own) => flagOf(own) === flagOf(word));
  const isValue = (word: string, before = '') => isGiven(before) && !before.includes('=') && !/^-/.test(word);
  return args.filter((word, index) => !isGiven(word) && !isValue(word, args[index - 1]));
}

function selects(service: Service, deployment: Deployment): boolean {
  const selector = Object.entries(service.spec?.selector ?? {});
  const labels = deployment.spec.template.metadata?.labels ?? {};
  return (
    namespaceOf(service) === namespaceOf(deployment) &&
    selector.length > 0 &&
    selector.every(([key, value]) => labels[key] === value)
  );
}

/** The container's ports that the webhooks of `object` reach through the Service. */
function webhookPorts(object: ManifestObject, service: Service, container: Container): number[] {
  return serviceWebhooksOf(object).flatMap(({ service: called }) => {
    if (called?.name !== service.metadata.name || called.namespace !== namespaceOf(service)) return [];
    const found = service.spec.ports?.find(({ port }) => port === (called.port ?? 443));
    const target = found?.targetPort ?? found?.port;
    return (
      (typeof target === 'string' ? container.ports?.find(({ name }) => name === target)?.containerPort : target) ?? []
    );
  });
}

function without<T extends object>(value: T, ...fields: (keyof T)[]): T {
  const copy = { ...value };
  for (const field of fields) delete copy[field];
  return copy;
}
