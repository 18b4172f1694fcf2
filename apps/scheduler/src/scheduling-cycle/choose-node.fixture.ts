import type { Random } from '@orrery/runtime';
import type { NodeInfo, PodInfo } from '../cluster-cache/node-info.ts';
import type { Plugin } from '../framework/plugin.ts';
import { enabled } from '../framework/profile.ts';
import { noNodesMessage } from './failure-message.ts';
import { SchedulingAttempt } from './scheduling-attempt.ts';

/** Where a pod goes, or why it cannot go anywhere. */
export type Decision =
  | { readonly kind: 'node'; readonly node: string; readonly nodesExamined: number }
  | { readonly kind: 'unschedulable'; readonly message: string; readonly nodesExamined: number };

/**
 * Chooses the node for one pod: filters from `startAt` on until enough nodes fit, scores these, takes the best; among equals `random` decides.
 * Pure: counts nothing and changes nothing.
 */
export function chooseNode(
  pod: PodInfo,
  nodes: readonly NodeInfo[],
  plugins: readonly Plugin[],
  random: Random,
  startAt = 0,
): Decision {
  if (nodes.length === 0) return { kind: 'unschedulable', message: noNodesMessage, nodesExamined: 0 };
  const attempt = new SchedulingAttempt(pod, nodes, enabled(plugins), { startAt });
  const feasible = attempt.findNodes();
  const nodesExamined = attempt.examined;
  if (feasible.length === 0) return { kind: 'unschedulable', message: attempt.failureMessage(), nodesExamined };
  return { kind: 'node', node: attempt.best(feasible, random).name, nodesExamined };
}
