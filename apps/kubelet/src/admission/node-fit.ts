import { matchesAnyTerm, type Node, type Pod, tolerates } from '@orrery/api/objects';
import type { NodeState } from '../node/node-state.ts';
import { type PodFailure, rejection } from '../pod-lifecycle/pod-failure.ts';
import { isCritical, isStatic } from '../pod-lifecycle/pod-shape.ts';
import { qosClass } from '../pod-lifecycle/qos-class.ts';

/** The scheduler's rules once more, for pods that name their node themselves. */
export function placementFailure(pod: Pod, node: Node): PodFailure | undefined {
  const { os, nodeSelector = {}, affinity, tolerations = [] } = pod.spec;
  const labels = node.metadata.labels ?? {};
  const system = node.status.nodeInfo?.operatingSystem || 'linux';
  if ((pod.metadata.labels?.['kubernetes.io/os'] ?? system) !== system) {
    return rejection(
      'PodOSSelectorNodeLabelDoesNotMatch',
      "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label",
    );
  }
  if (os && os.name !== system)
    return rejection('PodOSNotSupported', "Failed to admit pod as the OS field doesn't match node OS");
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  if (
    Object.entries(nodeSelector).some(([key, value]) => labels[key] !== value) ||
    (terms && !matchesAnyTerm(terms, node))
  ) {
    return predicateFailure('NodeAffinity', "node(s) didn't match Pod's node affinity/selector");
  }
  if (
    !isStatic(pod) &&
    node.spec.taints?.some((taint) => taint.effect === 'NoExecute' && !tolerates(tolerations, taint))
  ) {
    return predicateFailure('TaintToleration', "node(s) had taints that the pod didn't tolerate");
  }
  if (
    pod.spec.securityContext?.supplementalGroupsPolicy === 'Strict' &&
    !node.status.features?.supplementalGroupsPolicy
  ) {
    return rejection(
      'SupplementalGroupsPolicyNotSupported',
      'SupplementalGroupsPolicy=Strict is not supported in this node',
    );
  }
  return undefined;
}

/** A node in need takes critical pods only; short of memory alone, also those that say how much they use. */
export function stateFailure(pod: Pod, { pressures, isShuttingDown }: NodeState): PodFailure | undefined {
  if (isShuttingDown) return rejection('NodeShutdown', 'Pod was rejected as the node is shutting down.');
  if (pressures.length === 0 || isCritical(pod)) return undefined;
  const taint = { key: 'node.kubernetes.io/memory-pressure', effect: 'NoSchedule' };
  const bearsMemoryPressure = qosClass(pod) !== 'BestEffort' || tolerates(pod.spec.tolerations ?? [], taint);
  if (bearsMemoryPressure && pressures.every((pressure) => pressure === 'MemoryPressure')) return undefined;
  return rejection('Evicted', `The node had condition: [${pressures.join(' ')}]. `);
}

export function predicateFailure(name: string, description: string): PodFailure {
  return rejection(name, `Predicate ${name} failed: ${description}`);
}
