import { type ApiObject, Namespace } from '@orrery/api/objects';
import {
  type DescribedRule,
  type Finding,
  healthy,
  note,
  problem,
  progressing,
  ruleFor,
  unknown,
} from '../../engine/rule.ts';
import { groupKindOf, idOf, type ObjectId, objectId } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { graceMs, problemAfter } from '../relations/grace-period.ts';
import { reportedText } from '../relations/reported-text.ts';

interface Application extends ApiObject {
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly message?: string }[];
    readonly health?: { readonly status?: string; readonly message?: string };
    readonly sync?: { readonly status?: string };
    readonly operationState?: { readonly phase?: string; readonly message?: string };
    readonly resources?: readonly Partial<ObjectId>[];
  };
  readonly spec?: { readonly destination?: { readonly server?: string; readonly name?: string } };
}

interface CatalogSource extends ApiObject {
  readonly status?: { readonly connectionState?: { readonly lastObservedState?: string } };
}

interface PolicyReport extends ApiObject {
  readonly results?: readonly { readonly result?: string; readonly policy?: string; readonly message?: string }[];
}

const olm = 'operators.coreos.com';

/** For resources of Argo CD, OLM and Kyverno whose status follows no convention. */
export const wellKnownResourceRules: readonly DescribedRule[] = [
  ruleFor<Application>(
    { group: 'argoproj.io', kind: 'Application' },
    { problems: ['an error condition', 'a failed sync', 'degraded health'] },
    checkApplication,
  ),
  ruleFor<CatalogSource>(
    { group: olm, kind: 'CatalogSource' },
    { problems: ['an unreachable registry'] },
    checkCatalogSource,
  ),
  ruleFor({ group: olm, kind: 'OperatorGroup' }, { problems: ['several groups in one namespace'] }, checkOperatorGroup),
  ...['PolicyReport', 'ClusterPolicyReport'].map((kind) =>
    ruleFor<PolicyReport>({ group: 'wgpolicyk8s.io', kind }, { notes: ['violations'] }, checkPolicyReport),
  ),
];

function checkApplication({ spec, status }: Application): Finding | undefined {
  const { conditions, health, sync, operationState, resources = [] } = status ?? {};
  const error = conditions?.find(({ type }) => type.endsWith('Error'));
  if (error) return problem(error.type, reportedText(`reports ${error.type}`, error));
  if (sync?.status !== 'Synced' && ['Failed', 'Error'].includes(operationState?.phase ?? '')) {
    return problem('SyncFailed', reportedText('failed to sync', operationState ?? {}));
  }
  if (!health?.status) return undefined;
  const text = reportedText(`is ${health.status} and ${sync?.status ?? 'not compared'}`, health);
  if (health.status === 'Healthy' && sync?.status === 'Synced') return healthy('Synced', text);
  if (health.status !== 'Degraded' && health.status !== 'Progressing') return unknown('NotSynced', text);
  const isLocal =
    spec?.destination?.name === 'in-cluster' || spec?.destination?.server === 'https://kubernetes.default.svc';
  const dependsOn = isLocal
    ? resources.map(({ group = '', kind = '', namespace, name = '' }) => objectId({ group, kind }, namespace, name))
    : [];
  return (health.status === 'Degraded' ? problem : progressing)(health.status, text, {
    dependsOn,
    isSymptom: !health.message,
  });
}

function checkCatalogSource(source: CatalogSource, view: ClusterView): Finding | undefined {
  const state = source.status?.connectionState?.lastObservedState;
  if (state !== 'TRANSIENT_FAILURE') return undefined;
  const finding = problemAfter(view, source.metadata.creationTimestamp, graceMs.operation);
  return finding('CatalogUnreachable', `cannot reach its registry (${state})`, {
    dependsOn: view.dependents(source).map(idOf),
    isSymptom: true,
  });
}

function checkOperatorGroup(group: ApiObject, view: ClusterView): Finding | undefined {
  const { namespace = '' } = group.metadata;
  const { length } = view.list(groupKindOf(group), namespace);
  if (length < 2) return undefined;
  const cause = {
    object: objectId(Namespace, '', namespace),
    reason: 'TooManyOperatorGroups',
    text: `has ${length} OperatorGroups instead of one`,
  };
  return problem(cause.reason, 'cannot be used', { cause });
}

function checkPolicyReport({ results = [] }: PolicyReport): Finding[] {
  return results
    .filter(({ result }) => result === 'fail')
    .map((result) => note('PolicyViolation', reportedText(`reports a violation of ${result.policy}`, result)));
}
