import { conditionOf, type StatusCondition } from '@orrery/api/objects';
import { formatTime, type Milliseconds } from '@orrery/runtime';

export { conditionOf, isConditionTrue, type StatusCondition } from '@orrery/api/objects';

/** Puts `condition` in the place of the one of its type, or at the end. The time of transition moves only where the status does. */
export function withCondition<C extends StatusCondition>(
  conditions: readonly C[] | undefined,
  condition: C,
  now: Milliseconds,
): C[] {
  const before = conditionOf(conditions, condition.type);
  const kept = before?.status === condition.status ? before.lastTransitionTime : undefined;
  const next = { ...condition, lastTransitionTime: kept ?? formatTime(now) };
  if (before === undefined) return [...(conditions ?? []), next];
  return (conditions ?? []).map((current) => (current === before ? next : current));
}
