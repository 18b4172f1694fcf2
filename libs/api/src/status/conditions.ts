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

/** Whether the `Ready` condition of a pod, a node or another object is true. */
export function isReady({
  status,
}: {
  readonly status?: { readonly conditions?: readonly StatusCondition[] };
}): boolean {
  return isConditionTrue(status?.conditions, 'Ready');
}
