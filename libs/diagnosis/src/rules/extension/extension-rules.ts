import {
  APIService,
  type ApiObject,
  CustomResourceDefinition,
  MutatingWebhookConfiguration,
  ValidatingWebhookConfiguration,
} from '@orrery/api/objects';
import { type DescribedRule, type Finding, healthy, problem, ruleFor, unknown } from '../../engine/rule.ts';
import { conditionEvidence, conditionOf } from '../../engine/status.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { type Backend, backendTrouble } from '../network/service-backend.ts';
import { graceMs, problemAfter } from '../relations/grace-period.ts';
import { reportedText } from '../relations/reported-text.ts';

const ofWebhooks = {
  problems: ['a missing or failing Service'],
  notes: ['a webhook that `failurePolicy: Ignore` skips'],
};

export const extensionRules: readonly DescribedRule[] = [
  ruleFor<ValidatingWebhookConfiguration>(ValidatingWebhookConfiguration, ofWebhooks, checkWebhooks),
  ruleFor<MutatingWebhookConfiguration>(MutatingWebhookConfiguration, ofWebhooks, checkWebhooks),
  ruleFor(
    APIService,
    { problems: ['a missing or failing Service', 'any other reason to be unavailable'] },
    checkApiService,
  ),
  ruleFor(
    CustomResourceDefinition,
    {
      problems: [
        'conflicting names',
        'not being established',
        'a missing or failing Service of its conversion webhook',
      ],
    },
    checkCrd,
  ),
];

function checkWebhooks(
  configuration: ValidatingWebhookConfiguration | MutatingWebhookConfiguration,
  view: ClusterView,
): Finding[] {
  return (configuration.webhooks ?? []).flatMap(({ name, clientConfig: { service }, failurePolicy, rules }, index) => {
    if (!service || !rules?.length) return [];
    const finding = requiredBackend(view, configuration, service, `cannot call its webhook ${name}`);
    if (!finding) return [];
    if (failurePolicy === 'Ignore')
      return unknown('WebhookSkipped', `skips its webhook ${name}`, { cause: finding.cause });
    return { ...finding, fields: [`webhooks[${index}].clientConfig`] };
  });
}

function checkApiService(apiService: APIService, view: ClusterView): Finding | undefined {
  const condition = conditionOf(apiService, 'Available');
  if (!condition) return undefined;
  if (condition.status === 'True') return healthy('Available', 'is available');
  const { namespace, name, port } = apiService.spec.service ?? {};
  const trouble = name && requiredBackend(view, apiService, { namespace, name, port }, 'is unavailable');
  if (trouble && trouble.health !== 'unknown') return { ...trouble, evidence: conditionEvidence(condition) };
  return problemAfter(
    view,
    condition.lastTransitionTime,
    graceMs.controller,
  )('Unavailable', reportedText('is unavailable', condition));
}

function checkCrd(crd: CustomResourceDefinition, view: ClusterView): Finding | undefined {
  const names = conditionOf(crd, 'NamesAccepted');
  if (names?.status === 'False')
    return problem('NamesNotAccepted', reportedText('has names that are not accepted', names), {
      fields: ['spec.names'],
    });
  const established = conditionOf(crd, 'Established');
  if (established?.status === 'False') {
    return problemAfter(
      view,
      crd.metadata.creationTimestamp,
      graceMs.controller,
    )('NotEstablished', reportedText('is not established', established));
  }
  const service = crd.spec.versions?.length > 1 ? crd.spec.conversion?.webhook?.clientConfig?.service : undefined;
  const trouble = service && requiredBackend(view, crd, service, 'cannot call its conversion webhook');
  return trouble ?? (established && healthy('Established', 'is established'));
}

/** API requests fail without this backend, even if it was scaled to zero on purpose. */
function requiredBackend(view: ClusterView, user: ApiObject, backend: Backend, symptom: string): Finding | undefined {
  const finding = backendTrouble(view, user, { ...backend, port: backend.port ?? 443 }, symptom);
  // Operators rarely declare their webhook's port, and the API server is no pod that a NetworkPolicy could name.
  if (['UndeclaredTargetPort', 'BlockedByNetworkPolicy'].includes(finding?.cause?.reason ?? '')) return undefined;
  return finding?.health === 'healthy' ? { ...finding, health: 'problem' } : finding;
}
