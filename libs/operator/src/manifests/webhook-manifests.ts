import {
  type LabelSelector,
  MutatingWebhookConfiguration,
  type ResourceType,
  Secret,
  Service,
  ValidatingWebhookConfiguration,
} from '@orrery/api/objects';
import { kindFactsOf, resourceName } from '@orrery/client';
import { isDefinedKind, type Kind } from '../kind/define-kind.ts';
import type { Operator } from '../operator/operator.ts';
import { type AdmissionSettings, admissionPath, conversionPath } from '../webhooks/webhook.ts';
import { labelsOf, ports } from './deployment-manifest.ts';
import { type Manifest, manifest } from './manifest.ts';

/** The operator fills the Secret and the `caBundle`s when it runs, so that manifests hold no key. `url` stands in for the Service. */
export function webhookManifests(operator: Operator, url: string | undefined): Manifest[] {
  if (operator.webhooks.length === 0) return [];
  const { name, namespace } = operator;
  const spec = { selector: labelsOf(operator), ports: [{ port: 443, targetPort: ports.webhooks }] };
  return [
    manifest(Secret, { metadata: { namespace, name: certificateSecretName(operator) } }),
    ...(url === undefined ? [manifest(Service, { metadata: { namespace, name }, spec })] : []),
    ...configurationsOf(operator).map((one) =>
      manifest(one.type, { metadata: { name }, webhooks: webhookEntries(operator, one, url) }),
    ),
  ];
}

export function webhookEntries(
  operator: Operator,
  { method, hooks }: Configuration,
  url: string | undefined,
  caBundle?: string,
): ValidatingWebhookConfiguration['webhooks'] {
  return hooks.map((hook) => ({
    ...entryOf(operator, hook),
    clientConfig: clientConfig(operator, admissionPath(method, hook), url, caBundle),
  }));
}

/** The kind's definition, which names the operator where that converts it. */
export function definitionOf(
  kind: Kind,
  operator: Operator,
  url: string | undefined,
  caBundle?: string,
): Kind['definition'] {
  const { definition } = kind;
  if (!convertedKinds(operator).includes(resourceName(kind))) return definition;
  const webhook = {
    conversionReviewVersions: ['v1'],
    clientConfig: clientConfig(operator, conversionPath, url, caBundle),
  };
  return { ...definition, spec: { ...definition.spec, conversion: { strategy: 'Webhook', webhook } } };
}

interface Configuration {
  /** Only the fields that both kinds have are used. */
  readonly type: ResourceType<ValidatingWebhookConfiguration>;
  readonly method: 'mutate' | 'validate';
  readonly hooks: readonly AdmissionSettings[];
}

/** The webhook configurations that the operator has; each bears its name. */
export function configurationsOf({ admissions }: Operator): Configuration[] {
  const both = [
    { type: MutatingWebhookConfiguration, method: 'mutate' },
    { type: ValidatingWebhookConfiguration, method: 'validate' },
  ] as const;
  return both
    .map((one) => ({ ...one, hooks: admissions.filter(({ methods }) => methods.includes(one.method)) }))
    .filter(({ hooks }) => hooks.length > 0);
}

/** Names of the definitions whose versions the operator converts. */
export function convertedKinds({ conversions }: Operator): string[] {
  return [...new Set(conversions.map(({ stored }) => resourceName(stored)))];
}

export function certificateSecretName({ name }: Operator): string {
  return `${name}-webhooks`;
}

/** The API asks for a domain of three parts. */
export function webhookName(operator: Operator, hook: AdmissionSettings): string {
  return `${hook.name}.${operator.name}.local`;
}

function entryOf(operator: Operator, hook: AdmissionSettings) {
  const { for: type, operations = ['CREATE', 'UPDATE'], failurePolicy = 'Fail', objectSelector } = hook;
  return {
    name: webhookName(operator, hook),
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    failurePolicy,
    rules: [
      { apiGroups: [type.group], apiVersions: [type.version], resources: [type.resource], operations: [...operations] },
    ],
    objectSelector,
    namespaceSelector: namespaceSelectorOf(operator, hook),
  };
}

function namespaceSelectorOf({ namespace, namespaces }: Operator, hook: AdmissionSettings): LabelSelector | undefined {
  const key = 'kubernetes.io/metadata.name';
  const spared = { key, operator: 'NotIn', values: ['kube-system', namespace] };
  const own = hook.namespaceSelector ?? (isDefinedKind(hook.for) ? undefined : { matchExpressions: [spared] });
  if (namespaces === undefined || kindFactsOf(hook.for)?.namespaced === false) return own;
  return {
    ...own,
    matchExpressions: [...(own?.matchExpressions ?? []), { key, operator: 'In', values: [...namespaces] }],
  };
}

function clientConfig({ namespace, name }: Operator, path: string, url: string | undefined, caBundle?: string) {
  return url === undefined
    ? { service: { namespace, name, path } }
    : { url: new URL(path, url).href, ...(caBundle && { caBundle }) };
}
