import { DaemonSet, type Node } from '@orrery/api/objects';
import { type Finding, healthy, note, progressing, ruleFor } from '../../engine/rule.ts';
import { counted, listText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { intoleranceText, selectedNodes, untoleratedTaints } from '../scheduling/node-selection.ts';
import {
  allReady,
  creationFailure,
  podCount,
  readyText,
  tellingPods,
  unobservedSpec,
  workloadProblems,
} from './controlled-pods.ts';

/** The DaemonSet controller adds tolerations for these. */
const toleratedPrefix = 'node.kubernetes.io/';

const finds = {
  problems: workloadProblems,
  notes: ['no matching node', 'untolerated taints', 'older pods under `OnDelete`'],
};

export const daemonSetRule = ruleFor(DaemonSet, finds, (set, view) => {
  if (set.metadata.deletionTimestamp) return undefined;
  const { desiredNumberScheduled: desired = 0, observedGeneration } = set.status ?? {};
  const lacksPods = !observedGeneration || podCount(view, set, set.status.currentNumberScheduled) < desired;
  return [...(lacksPods ? creationFailure(view, set) : []), ...unobservedSpec(view, set), ...coverage(view, set)];
});

function coverage(view: ClusterView, set: DaemonSet): Finding[] {
  const {
    desiredNumberScheduled: desired = 0,
    numberReady = 0,
    updatedNumberScheduled: updated = 0,
  } = set.status ?? {};
  const { spec } = set.spec.template;
  const { nodes, mismatch } = selectedNodes(view, spec ?? {});
  const taintsOf = (node: Node) =>
    untoleratedTaints(spec ?? {}, node).filter(({ key }) => !key.startsWith(toleratedPrefix));
  const tainted = nodes.filter((node) => taintsOf(node).length > 0);
  const intolerance = tainted.length > 0 ? intoleranceText(tainted.flatMap(taintsOf)) : undefined;
  // Clusters routinely have DaemonSets for kinds of nodes that they lack.
  if (desired === 0) return [healthy('NoNodes', `runs no pods: ${mismatch ?? intolerance ?? 'no node is eligible'}`)];

  const names = listText(tainted.map(({ metadata }) => metadata.name));
  const notes = intolerance ? [note('UntoleratedTaint', `starts no pod on Node ${names}: ${intolerance}`)] : [];
  const dependsOn = tellingPods(view, set);
  const ready = readyText(numberReady, desired, 'pod');
  if (numberReady < desired) return [progressing('Unavailable', ready, { dependsOn }), ...notes];
  if (updated >= desired) return [allReady(ready, dependsOn), ...notes];
  if (set.spec.updateStrategy?.type === 'OnDelete') {
    return [
      allReady(
        `${ready}, ${desired - updated} with an older template, since its updateStrategy is OnDelete`,
        dependsOn,
      ),
      ...notes,
    ];
  }
  return [
    progressing('RollingOut', `has not finished its rollout (${updated} of ${counted(desired, 'pod')} updated)`, {
      dependsOn,
    }),
    ...notes,
  ];
}
