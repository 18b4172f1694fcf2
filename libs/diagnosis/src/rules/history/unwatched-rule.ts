import { type ApiObject, CustomResourceDefinition, qualifiedResource } from '@orrery/api/objects';
import { rejectionEvidence } from '../../engine/rejected-requests.ts';
import { type DescribedRule, note, problem, progressing } from '../../engine/rule.ts';
import { groupKindOf, kindKey } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { graceMs } from '../relations/grace-period.ts';
import { denialStatement, denialsByAccount } from './denials.ts';

/** A custom resource that waits for a controller, and has none. Without a status subresource it may be only data. */
export const unwatchedRule: DescribedRule = {
  finds: {
    objects: 'any custom resource',
    problems: ['no controller that watches it, while its status is empty or outdated'],
    notes: ['no controller that watches it'],
  },
  check(object, view) {
    const { watches, faults = [] } = view.observations;
    const crd = watches && view.memo(definitionsByKind).get(kindKey(groupKindOf(object)));
    if (!watches || !crd || view.isImported || faults.length > 0) return undefined;
    const { name } = crd.metadata;
    const { namespace, creationTimestamp } = object.metadata;
    const elsewhere = watches.filter((watch) => qualifiedResource(watch) === name);
    if (elsewhere.some((watch) => watch.namespace === '' || watch.namespace === namespace)) return undefined;
    const where = elsewhere.length > 0 ? ` in the namespace ${namespace}` : '';
    if (!awaitsController(object, crd)) return note('NotWatched', `is not watched by any controller${where}`);
    const denial = [...view.memo(denialsByAccount).values()]
      .flat()
      .findLast((one) => qualifiedResource(one) === name && ['list', 'watch'].includes(one.verb) && one.count > 1);
    const cause = denial
      ? denialStatement(denial)
      : { reason: 'NotWatched', text: `no controller watches ${name}${where}` };
    const finding = view.ageMs(creationTimestamp) < graceMs.controller ? progressing : problem;
    return finding('NotReconciled', 'is not reconciled', { cause, evidence: denial && [rejectionEvidence(denial)] });
  },
};

/** Orrery's own services read their custom resources without a watch. */
function definitionsByKind(view: ClusterView): Map<string, CustomResourceDefinition> {
  const foreign = view
    .list(CustomResourceDefinition)
    .filter(({ spec }) => spec?.names && !/(^|\.)orrery\.dev$/.test(spec.group));
  return new Map(foreign.map((crd) => [kindKey({ group: crd.spec.group, kind: crd.spec.names.kind }), crd]));
}

function awaitsController(object: ApiObject, { spec }: CustomResourceDefinition): boolean {
  if (object.metadata.deletionTimestamp || !spec.versions.some(({ subresources }) => subresources?.status))
    return false;
  const { status } = object as { status?: { observedGeneration?: unknown } };
  return (
    Object.keys(status ?? {}).length === 0 || Number(status?.observedGeneration) < (object.metadata.generation ?? 0)
  );
}
