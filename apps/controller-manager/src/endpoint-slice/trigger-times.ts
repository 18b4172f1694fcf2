import { keyOf, keyText, type ObjectKey, type Pod, type Service } from '@orrery/api/objects';
import { conditionOf } from '@orrery/controller';

const annotation = 'endpoints.kubernetes.io/last-change-trigger-time';

/** When the change happened that makes a Service's endpoints change: proxies measure their latency from it. */
export class TriggerTimes {
  /** By Service, the last readiness transition of each pod. */
  private readonly known = new Map<string, { readonly uid: string; readonly times: ReadonlyMap<string, string> }>();

  /** The creation of a new Service, or the earliest readiness transition since the last call. Other changes have no time. */
  next(service: Service, pods: readonly Pod[]): string | undefined {
    const { uid, creationTimestamp } = service.metadata;
    const id = keyText(keyOf(service));
    const before = this.known.get(id);
    const times = new Map<string, string>();
    let earliest: string | undefined;
    for (const { metadata, status } of pods) {
      const time = conditionOf(status.conditions, 'Ready')?.lastTransitionTime ?? '';
      times.set(metadata.name, time);
      const isNew = time > (before?.times.get(metadata.name) ?? '');
      if (isNew && (earliest === undefined || time < earliest)) earliest = time;
    }
    this.known.set(id, { uid, times });
    return before?.uid === uid ? earliest : creationTimestamp;
  }

  forget(key: ObjectKey): void {
    this.known.delete(keyText(key));
  }
}

/** Without a time, an earlier one is removed. */
export function withTriggerTime<T extends { metadata: Partial<Service['metadata']> }>(
  object: T,
  time: string | undefined,
): T {
  const { [annotation]: _, ...others } = object.metadata.annotations ?? {};
  const annotations = time === undefined ? others : { ...others, [annotation]: time };
  return { ...object, metadata: { ...object.metadata, annotations } };
}
