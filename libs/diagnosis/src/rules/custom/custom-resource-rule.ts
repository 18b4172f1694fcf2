import type { ApiObject } from '@orrery/api/objects';
import { type DescribedRule, type Finding, healthy, problem, unknown } from '../../engine/rule.ts';
import { conditionOf, eventEvidence } from '../../engine/status.ts';
import { groupKindOf, idOf, type ObjectId } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { gatewayGroup } from '../network/gateway-api.ts';
import { missingInNamespace } from '../network/service-backend.ts';
import { isCustomResource } from '../relations/custom-kinds.ts';
import { graceMs, lastSpecChange, problemAfter } from '../relations/grace-period.ts';
import { requiredObjects } from './custom-references.ts';
import { type ReportedState, reportedState } from './reported-state.ts';

interface CustomResource extends ApiObject {
  readonly spec?: { readonly suspend?: unknown; readonly paused?: unknown };
  readonly status?: { readonly observedGeneration?: unknown };
}

export const customResourceRule: DescribedRule = {
  finds: {
    objects: 'any custom resource',
    problems: [
      'failed or unready conditions and phases',
      'an old `observedGeneration`',
      'failing dependents',
      'a missing object that a resource of cert-manager, Flux, External Secrets, KEDA or Cluster API refers to',
    ],
    notes: ['suspension'],
  },
  check(object: CustomResource, view) {
    if (!isCustomResource(view, object) || object.metadata.deletionTimestamp) return undefined;
    if (groupKindOf(object).group === gatewayGroup) return undefined;
    if (object.spec?.suspend === true || object.spec?.paused === true)
      return healthy('Suspended', 'is suspended by its spec');
    const reported = reportedState(object);
    if (reported && reported.state !== 'fine') return notReady(object, reported, view);
    const outdated = unobservedGeneration(object, view);
    if (outdated || reported) return outdated ?? (reported && healthy(reported.reason, reported.text));
    const dependsOn = view
      .dependents(object)
      .filter((one) => one.kind === 'Pod' || groupKindOf(one).group === 'apps')
      .map(idOf);
    return dependsOn.length > 0
      ? unknown('NoStatus', 'reports no readiness', { dependsOn, symptom: 'has a failing workload' })
      : undefined;
  },
};

function notReady(
  object: ApiObject,
  { state, reason, text, since, isSymptom }: ReportedState,
  view: ClusterView,
): Finding {
  const required = requiredObjects(object);
  const cause = required.map((id) => missingInNamespace(view, id)).find(Boolean);
  if (cause) {
    const finding = problemAfter(view, object.metadata.creationTimestamp, graceMs.reference);
    return finding(reason, 'is not ready', { cause, evidence: [{ source: 'status', text }] });
  }
  // An error of the operator's own is not explained by whatever else is broken, unless it speaks of that.
  const isRelevant = ({ kind }: ObjectId) =>
    ((state === 'waiting' || isSymptom) && kind !== 'Job') ||
    text.toLowerCase().includes(kind.toLowerCase()) ||
    /replica|\bpods?\b|progress|artifact/i.test(text);
  const dependsOn = [...required, ...view.dependents(object).map(idOf)].filter(isRelevant);
  const finding = state === 'failed' ? problem : problemAfter(view, since, graceMs.operation);
  return finding(reason, text, {
    dependsOn,
    isSymptom,
    symptom: state === 'waiting' ? 'is not ready' : undefined,
    evidence: eventEvidence(view.events(object).find(({ isWarning }) => isWarning)),
  });
}

function unobservedGeneration(object: CustomResource, view: ClusterView): Finding | undefined {
  const observed = object.status?.observedGeneration ?? conditionOf(object, 'Ready')?.observedGeneration;
  const { generation = 0, managedFields } = object.metadata;
  if (view.isImported || typeof observed !== 'number' || observed >= generation) return undefined;
  // Without a status subresource, each write of the status raises the generation.
  const isComparable = observed > 0 && managedFields?.some(({ subresource }) => subresource === 'status');
  const finding = isComparable ? problemAfter(view, lastSpecChange(object), graceMs.operation) : unknown;
  return finding(
    'GenerationNotObserved',
    `is at generation ${generation}, but its controller has only observed ${observed}`,
    { isSymptom: true, fields: ['spec'] },
  );
}
