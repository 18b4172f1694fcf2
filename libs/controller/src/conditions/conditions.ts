import { formatTime, type Milliseconds } from '@orrery/runtime';

/** What all conditions of all kinds have. */
export interface StatusCondition {
  /** Its name: `Ready`. */
  readonly type: string;
  /** `True`, `False` or `Unknown`. */
  readonly status: string;
  /** When `status` last changed, in RFC 3339. */
  readonly lastTransitionTime?: string;
}

/** The condition of this type, if there is one. */
export function conditionOf<C extends StatusCondition>(
  conditions: readonly C[] | undefined,
  type: string,
): C | undefined {
  return conditions?.find((condition) => condition.type === type);
}

/** The condition says `True`; absent is not true. */
export function isConditionTrue(conditions: readonly StatusCondition[] | undefined, type: string): boolean {
  return conditionOf(conditions, type)?.status === 'True';
}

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
