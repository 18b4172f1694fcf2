import { type ApiObject, ConfigMap, Secret } from '@orrery/api/objects';
import { type DescribedRule, type Finding, problem, ruleFor } from '../../engine/rule.ts';
import { groupKindOf } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { graceMs, problemAfter } from '../relations/grace-period.ts';

const finds = { problems: ['a Helm release whose last revision has failed or stays pending'] };

/** Helm stores each revision of a release in a Secret or ConfigMap. Only the labels are read. */
export const helmReleaseRules: readonly DescribedRule[] = [
  ruleFor<Secret>(Secret, finds, checkRevision),
  ruleFor<ConfigMap>(ConfigMap, finds, checkRevision),
];

function checkRevision(object: ApiObject, view: ClusterView): Finding | undefined {
  const { labels, namespace, creationTimestamp } = object.metadata;
  const { owner, name, status = '', version } = labels ?? {};
  if (owner !== 'helm' || !(status === 'failed' || status.startsWith('pending-'))) return undefined;
  const isLater = ({ metadata: { labels: other } }: ApiObject) =>
    other?.owner === 'helm' && other.name === name && Number(other.version) > Number(version);
  if (view.list(groupKindOf(object), namespace).some(isLater)) return undefined;
  const revision = `records revision ${version} of the Helm release ${name}`;
  if (status === 'failed')
    return problem('HelmReleaseFailed', `${revision} as failed; "helm history ${name}" shows the error`);
  return problemAfter(
    view,
    creationTimestamp,
    graceMs.operation,
  )('HelmReleasePending', `${revision} as ${status}, which blocks further upgrades`);
}
