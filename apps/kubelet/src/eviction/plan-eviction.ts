import { type Pod, Quantity } from '@orrery/api/objects';
import { levelAmount, type StarvedResource, signals } from '../configuration/eviction-policy.ts';
import { podLimits, podRequests } from '../pod-lifecycle/pod-amounts.ts';
import { isCritical, plannedContainersOf, priorityOf } from '../pod-lifecycle/pod-shape.ts';
import { bytesOf } from '../resources/resource-amount.ts';
import type { PodConsumption } from './pod-consumption.ts';
import type { Need } from './pressure-gauge.ts';

const storage = 'ephemeral-storage';

/** The order in which pods go: those that use more than they request, then by lowest priority, then by the largest excess. Critical pods stay. */
export function evictionOrder(pods: readonly PodConsumption[], resource: StarvedResource): PodConsumption[] {
  const canBeRequested = resource === 'memory' || resource === storage;
  return pods
    .filter(({ pod }) => !isCritical(pod))
    .map((consumption) => {
      const excess = consumption.total[resource] - (podRequests(consumption.pod).get(resource)?.toNumber() ?? 0);
      return {
        consumption,
        excess,
        exceeds: Number(canBeRequested && excess > 0),
        priority: priorityOf(consumption.pod),
      };
    })
    .sort((a, b) => b.exceeds - a.exceeds || a.priority - b.priority || b.excess - a.excess)
    .map(({ consumption }) => consumption);
}

export function evictionMessage(
  { pod, containers }: PodConsumption,
  { signal, level, available, capacity }: Need,
): string {
  const { resource } = signals[signal];
  const amount = (value: number) =>
    Quantity.of(Math.floor(value), resource === 'pids' || resource === 'inodes' ? 'decimalSI' : 'binarySI');
  const offenders = plannedContainersOf(pod).map(({ name, resources }) => {
    const [used = 0, request = '0'] = [containers.get(name)?.[resource], resources?.requests?.[resource]];
    return used > bytesOf(request)
      ? `Container ${name} was using ${amount(used)}, request is ${request}, has larger consumption of ${resource}. `
      : '';
  });
  const threshold = `Threshold quantity: ${levelAmount(level, capacity)}, available: ${amount(available)}. `;
  return `The node was low on resource: ${resource}. ${threshold}${offenders.join('')}`;
}

export function hasStorageLimit(pod: Pod): boolean {
  const isLimited =
    pod.spec.volumes?.some(({ emptyDir }) => emptyDir?.sizeLimit) ||
    plannedContainersOf(pod).some(({ resources }) => resources?.limits?.[storage]);
  return isLimited && !isCritical(pod);
}

/** Which of its own limits of storage a pod has passed, as the message of its eviction. */
export function storageExcess({ pod, total, containers, emptyDirBytes }: PodConsumption): string | undefined {
  const passes = (used = 0, limit = '0') => bytesOf(limit) > 0 && used > bytesOf(limit);
  for (const { name, emptyDir } of pod.spec.volumes ?? []) {
    if (passes(emptyDirBytes.get(name), emptyDir?.sizeLimit))
      return `Usage of EmptyDir volume "${name}" exceeds the limit "${emptyDir?.sizeLimit}". `;
  }
  const ofPod = podLimits(pod).get(storage)?.toString();
  if (passes(total[storage], ofPod))
    return `Pod ephemeral local storage usage exceeds the total limit of containers ${ofPod}. `;
  for (const { name, resources } of plannedContainersOf(pod)) {
    const limit = resources?.limits?.[storage];
    if (passes(containers.get(name)?.[storage], limit))
      return `Container ${name} exceeded its local ephemeral storage limit "${limit}". `;
  }
  return undefined;
}
