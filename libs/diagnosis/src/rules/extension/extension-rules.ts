import {
  APIService,
  type ApiObject,
  CustomResourceDefinition,
  MutatingWebhookConfiguration,
  ValidatingWebhookConfiguration,
} from '@orrery/api/objects';
import type { WebhookCalls } from '@orrery/history';
import { type DescribedRule, type Finding, healthy, problem, ruleFor, unknown } from '../../engine/rule.ts';
import { conditionEvidence, conditionOf } from '../../engine/status.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { type Backend, backendTrouble } from '../network/service-backend.ts';
import { graceMs, problemAfter } from '../relations/grace-period.ts';
import { reportedText } from '../relations/reported-text.ts';
import { blockingFinding, failedCalls, hasRejected } from './failed-calls.ts';

const ofWebhooks = {
  problems: ['a missing or failing Service', 'a webhook whose last call failed, in the last five minutes'],
  notes: ['a webhook that `failurePolicy: Ignore` skips', 'an older failure of the last call'],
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
        'a conversion webhook whose last call failed, in the last five minutes',
      ],
    },
    checkCrd,
  ),
];

function checkWebhooks(
  configuration: ValidatingWebhookConfiguration | MutatingWebhookConfiguration,
  view: ClusterView,
): Finding[] {
  const findings: Finding[] = [];
  const failures: WebhookCalls[] = [];
  const fields: string[] = [];
  for (const [index, { name, clientConfig, failurePolicy, rules }] of (configuration.webhooks ?? []).entries()) {
    if (!rules?.length) continue;
    const { service } = clientConfig;
    const field = `webhooks[${index}].clientConfig`;
    const trouble = service && requiredBackend(view, configuration, service, `cannot call its webhook ${name}`);
    const failure = failedCalls(view, configuration, name, service);
    if (failurePolicy === 'Ignore' && !hasRejected(view, configuration, name)) {
      const text = `skips its webhook ${name}${failure && !trouble ? `, whose last call failed (${failure.error})` : ''}`;
      if (trouble || failure) findings.push(unknown('WebhookSkipped', text, { cause: trouble?.cause }));
    } else if (failure && !explainsFailure(trouble)) {
      failures.push(failure);
      fields.push(field);
    } else if (trouble) findings.push({ ...trouble, fields: [field] });
  }
  const removal = `kubectl delete ${configuration.kind.toLowerCase()} ${configuration.metadata.name}`;
  const cure = `start or repair the webhook's server, or run "${removal}"`;
  const blocking = blockingFinding(view, failures, { effect: 'blocks writes of', cure, fields });
  return blocking ? [...findings, blocking] : findings;
}

/** A Service that is still starting is no problem yet, although calls fail. */
function explainsFailure(trouble: Finding | undefined): boolean {
  return trouble !== undefined && trouble.health !== 'unknown';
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
  const clientConfig = crd.spec.versions?.length > 1 ? crd.spec.conversion?.webhook?.clientConfig : undefined;
  const service = clientConfig?.service;
  const trouble = service && requiredBackend(view, crd, service, 'cannot call its conversion webhook');
  const failure = clientConfig && !explainsFailure(trouble) && failedCalls(view, crd, '', service);
  const blocking = blockingFinding(view, failure ? [failure] : [], {
    effect: 'blocks reads and writes of',
    cure: "start or repair the webhook's server, or correct spec.conversion",
    fields: ['spec.conversion'],
  });
  return blocking ?? trouble ?? (established && healthy('Established', 'is established'));
}

/** API requests fail without this backend, even if it was scaled to zero on purpose. */
function requiredBackend(view: ClusterView, user: ApiObject, backend: Backend, symptom: string): Finding | undefined {
  const finding = backendTrouble(view, user, { ...backend, port: backend.port ?? 443 }, symptom);
  // Operators rarely declare their webhook's port, and the API server is no pod that a NetworkPolicy could name.
  if (['UndeclaredTargetPort', 'BlockedByNetworkPolicy'].includes(finding?.cause?.reason ?? '')) return undefined;
  return finding?.health === 'healthy' ? { ...finding, health: 'problem' } : finding;
}
