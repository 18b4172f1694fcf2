import { deepEqual, type Taint, type Toleration, tolerates } from '@orrery/api/objects';
import { NodeTally } from '../cluster-cache/node-tally.ts';
import { accepted, forGood, normalizeByMax, type Plugin, type PodOpinion } from '../framework/plugin.ts';
import { whenItselfChanges, whenNodeTurns } from '../framework/wake-ups.ts';

const repelled = forGood('node(s) had untolerated taint(s)');

/** Nodes repel pods that do not tolerate their taints; `PreferNoSchedule` taints only make a node less liked. */
export function createTaintToleration(): Plugin {
  let dislikedNodes = 0;
  const tally = new NodeTally<boolean>({
    isAboutNodesOnly: true,
    of: ({ taints }) => taints.some(({ effect }) => effect === 'PreferNoSchedule'),
    count: (isDisliked, sign) => {
      if (isDisliked) dislikedNodes += sign;
    },
  });
  return {
    name: 'TaintToleration',
    weight: 3,
    wakeOn: [
      whenNodeTurns((pod, node) => !repels(node.spec.taints, pod.spec.tolerations ?? [])),
      whenItselfChanges((previous, current) => !deepEqual(previous.spec.tolerations, current.spec.tolerations)),
    ],
    consider({ pod }, nodes) {
      const tolerations = pod.spec.tolerations ?? [];
      tally.update(nodes);
      return {
        filter: ({ taints }) => (repels(taints, tolerations) ? repelled : accepted),
        ...(dislikedNodes > 0 && dislikesOf(tolerations)),
      };
    },
  };
}

function dislikesOf(tolerations: readonly Toleration[]): PodOpinion {
  const preferred = tolerations.filter(({ effect }) => !effect || effect === 'PreferNoSchedule');
  const isDisliked = (taint: Taint): boolean => taint.effect === 'PreferNoSchedule' && !tolerates(preferred, taint);
  return {
    score: ({ taints }) => taints.filter(isDisliked).length,
    normalize: (scores) => normalizeByMax(scores, true),
  };
}

function repels(taints: readonly Taint[] | undefined, tolerations: readonly Toleration[]): boolean {
  if (taints === undefined || taints.length === 0) return false;
  return taints.some(
    (taint) => (taint.effect === 'NoSchedule' || taint.effect === 'NoExecute') && !tolerates(tolerations, taint),
  );
}
