import type { Pod } from '@orrery/api/objects';

/** What one DeviceTaintRule affects. */
export interface RuleImpact {
  /** Those that the effect NoExecute evicts, now or when their toleration ends. */
  readonly pods: readonly Pod[];
  readonly evictedPods: number;
  readonly publishedDevices: number;
  readonly allocatedDevices: number;
}

/** The condition `EvictionInProgress` of a rule. With the effect `None` it is a dry run. */
export function evictionCondition(
  effect: string,
  { pods, evictedPods, publishedDevices, allocatedDevices }: RuleImpact,
) {
  const evicted = evictedPods > 0 ? [`${counted(evictedPods, 'pod')} evicted since starting the controller.`] : [];
  const condition = (status: string, reason: string, ...sentences: string[]) => ({
    type: 'EvictionInProgress',
    status,
    reason,
    message: [...sentences, ...evicted].join(' '),
  });
  const namespaces = counted(
    new Set(pods.map(({ metadata }) => metadata.namespace)).size,
    'namespace',
    'different namespaces',
  );
  if (effect === 'None') {
    return condition(
      'False',
      'NoEffect',
      `${counted(publishedDevices, 'published device')} selected.`,
      `${counted(allocatedDevices, 'allocated device')} selected.`,
      `${counted(pods.length, 'pod')} would be evicted in ${namespaces} if the effect was NoExecute.`,
    );
  }
  if (effect !== 'NoExecute')
    return condition('False', 'OtherEffect', 'Eviction only happens for the NoExecute effect.');
  if (pods.length === 0) return condition('False', evictedPods > 0 ? 'Completed' : 'NotStarted');
  return condition(
    'True',
    'PodsPendingEviction',
    `${counted(pods.length, 'pod needs', 'pods need')} to be evicted in ${namespaces}.`,
  );
}

function counted(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}
