import { labelSelectorMatcher, Node, Pod, PodDisruptionBudget } from '@orrery/api/objects';
import {
  type DescribedRule,
  type Finding,
  healthy,
  problem,
  progressing,
  ruleFor,
  unknown,
} from '../../engine/rule.ts';
import { conditionOf } from '../../engine/status.ts';
import { idOf, idText, type ObjectId } from '../../model/object-id.ts';
import { counted } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { isServing } from '../network/service-endpoints.ts';
import { selectedPods } from '../relations/selected-pods.ts';

export const disruptionBudgetRules: readonly DescribedRule[] = [
  ruleFor(
    PodDisruptionBudget,
    {
      problems: ['a blocked eviction from a cordoned node'],
      notes: ['no allowed eviction', 'no matching pod', 'overlapping budgets'],
    },
    checkBudget,
  ),
  ruleFor(Node, { problems: ['a drain that a PodDisruptionBudget blocks'] }, checkDrain),
];

/** A budget that allows no eviction does what it is for. That is a problem only while one of its pods is on a cordoned node. */
function checkBudget(budget: PodDisruptionBudget, view: ClusterView): Finding | undefined {
  const { metadata, spec, status } = budget;
  const selector = labelSelectorMatcher(spec.selector);
  const pods = selectedPods(view, metadata.namespace, selector);
  if (pods.length === 0) {
    if (!view.isListed(Pod, metadata.namespace ?? '')) return undefined;
    return unknown(
      'NoPods',
      `protects nothing: ${spec.selector ? `no pod matches its selector ${selector}` : 'it has no selector'}`,
    );
  }
  if (status?.observedGeneration === undefined) return undefined;
  const drained = pods.find((pod) => isOnCordonedNode(pod, view) && !isExempt(pod, budget));
  const symptom = drained
    ? `blocks the eviction of Pod ${drained.metadata.name} from the cordoned Node ${drained.spec.nodeName}`
    : 'allows no eviction';
  const finding = drained ? problem : healthy;
  const { labels } = (drained ?? (pods[0] as Pod)).metadata;
  const other = view
    .list(PodDisruptionBudget, metadata.namespace)
    .find((one) => one !== budget && labelSelectorMatcher(one.spec?.selector).matches(labels));
  if (other)
    return finding(
      'OverlappingBudgets',
      `${symptom}: ${idText(idOf(other))} selects the same pod, and eviction supports only one`,
    );
  if (status.disruptionsAllowed)
    return healthy('DisruptionAllowed', `allows ${counted(status.disruptionsAllowed, 'eviction')}`);
  const condition = conditionOf(budget, 'DisruptionAllowed');
  if (condition?.reason === 'SyncFailed') return finding('SyncFailed', `${symptom}: ${condition.message}`);
  const field = spec.maxUnavailable === undefined ? 'minAvailable' : 'maxUnavailable';
  const { currentHealthy = 0, desiredHealthy = 0, expectedPods = 0 } = status;
  const text = `${symptom}: ${field} is ${spec[field]}, with ${currentHealthy} of ${counted(expectedPods, 'pod')} healthy`;
  if (desiredHealthy >= expectedPods) return finding('EvictionBlocked', text, { fields: [`spec.${field}`] });
  return progressing('InsufficientPods', text, { dependsOn: pods.filter((pod) => !isServing(pod)).map(idOf) });
}

function checkDrain({ metadata, spec }: Node, view: ClusterView): Finding | undefined {
  const dependsOn = spec?.unschedulable ? view.memo(blockingBudgetsByNode).get(metadata.name) : undefined;
  return dependsOn && progressing('DrainBlocked', 'cannot be drained', { dependsOn });
}

function blockingBudgetsByNode(view: ClusterView): Map<string, ObjectId[]> {
  const index = new Map<string, ObjectId[]>();
  const covered = new Set<Pod>();
  for (const budget of view.list(PodDisruptionBudget)) {
    for (const pod of selectedPods(view, budget.metadata.namespace, labelSelectorMatcher(budget.spec?.selector))) {
      if (!isOnCordonedNode(pod, view) || isExempt(pod, budget)) continue;
      if (budget.status?.disruptionsAllowed === 0 || covered.has(pod))
        index.getOrInsert(pod.spec.nodeName ?? '', []).push(idOf(budget));
      covered.add(pod);
    }
  }
  return index;
}

/** The API server evicts these although the budget allows no disruption. */
function isExempt(pod: Pod, { spec, status }: PodDisruptionBudget): boolean {
  if (pod.status?.phase === 'Pending') return true;
  const { currentHealthy = 0, desiredHealthy = 0 } = status ?? {};
  const isMet = desiredHealthy > 0 && currentHealthy >= desiredHealthy;
  return !isServing(pod) && (spec.unhealthyPodEvictionPolicy === 'AlwaysAllow' || isMet);
}

function isOnCordonedNode(pod: Pod, view: ClusterView): boolean {
  const isEvictable = !pod.metadata.deletionTimestamp && view.controllerOf(pod)?.kind !== 'DaemonSet';
  return isEvictable && view.get(Node, '', pod.spec.nodeName ?? '')?.spec?.unschedulable === true;
}
