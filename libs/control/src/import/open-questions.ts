import { isPodTerminal, type Namespace, type Pod } from '@orrery/api/objects';
import { isImportPlaceholder } from '@orrery/api/simulation';
import { objectsOf, objectText } from './imported-object.ts';
import { rejectedCreations } from './known-missing.ts';
import type { Original } from './original.ts';

const namesShownMax = 3;

/** What the copy cannot answer, each with what the input lacks for it. */
export function openQuestions(original: Original): string[] {
  const { objects, pods, workloadsWithoutPods } = original;
  const namespaces = [...new Set([...pods, ...workloadsWithoutPods].map(({ metadata }) => metadata.namespace ?? ''))];
  const invented = new Set([...objects.values()].filter(isImportPlaceholder).map(({ kind }) => kind));
  const without = (...kinds: string[]) =>
    kinds.flatMap((kind) => {
      const lacking = namespaces.filter((namespace) => original.lacks(kind, namespace));
      if (lacking.length === 0) return [];
      return `no ${kind}s${lacking.length < namespaces.length ? ` in ${someOf(lacking)}` : ''}`;
    });
  const guessed = (...kinds: string[]) =>
    kinds.filter((kind) => invented.has(kind)).map((kind) => `placeholder ${kind}s`);
  const failing = pods.filter(isFailing);
  const rejected = rejectedCreations(original).filter(({ message }) => !/exceeded quota|not found/.test(message));
  const leaving = objectsOf<Namespace>(objects, 'core/namespaces').filter(({ metadata }) => metadata.deletionTimestamp);
  const questions: [string, (string | false)[]][] = [
    [
      `whether the pods of ${someOf(workloadsWithoutPods.map(objectText))} are healthy`,
      [workloadsWithoutPods.length > 0 && 'the input lacks them, so the copy starts new ones'],
    ],
    ['whether a drain or an eviction is allowed', without('PodDisruptionBudget')],
    [
      'whether a pod with a volume can move to another node',
      guessed('PersistentVolume').map((text) => `${text}, which fit every node`),
    ],
    [
      'whether a pod fits on a node',
      [...guessed('Node'), !original.hasAllPods && 'the pods of some namespaces may be missing'],
    ],
    ['how pods are replaced or updated', guessed('ReplicaSet', 'StatefulSet', 'DaemonSet')],
    ['whether a new pod is admitted', without('ResourceQuota', 'LimitRange')],
    [
      'whether a new pod finds what it refers to',
      guessed('ConfigMap', 'Secret', 'ServiceAccount', 'PersistentVolumeClaim'),
    ],
    ['what a ServiceAccount may do', without('RoleBinding', 'ClusterRoleBinding')],
    ['why a probe, mount or image pull failed', failing.length > 0 ? without('Event') : []],
    ['what a failing container logged', [failing.length > 0 && !original.facts.logs?.size && 'no logs']],
    [
      `whether the pods of ${someOf(rejected.map(({ workload }) => objectText(workload)))} are still rejected`,
      rejected.slice(0, 1).map(({ message }) => `the original said: ${message.slice(0, 300)}`),
    ],
    [
      `whether ${someOf(leaving.map(objectText))} stays Terminating`,
      [leaving.length > 0 && 'only the imported objects can block it'],
    ],
  ];
  return questions.flatMap(([question, reasons]) =>
    reasons.some(Boolean) ? `${question}: ${reasons.filter(Boolean).join(', ')}` : [],
  );
}

function isFailing(pod: Pod): boolean {
  return !isPodTerminal(pod) && (pod.status.containerStatuses ?? []).some(({ ready }) => !ready);
}

function someOf(names: readonly string[]): string {
  const more = names.length - namesShownMax;
  return names.slice(0, namesShownMax).join(', ') + (more > 0 ? ` and ${more} more` : '');
}
