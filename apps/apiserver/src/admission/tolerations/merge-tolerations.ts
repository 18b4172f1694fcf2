import { canonicalJson, deepEqual, type Toleration } from '@orrery/api';

/** Both lists without those that another one covers; of equal ones the first stays. */
export function mergeTolerations(first: readonly Toleration[], second: readonly Toleration[]): Toleration[] {
  const later = new WidestTolerations();
  const uncovered: Toleration[] = [];
  for (const toleration of [...first, ...second].reverse()) {
    if (!later.hasOtherCovering(toleration)) uncovered.push(toleration);
    later.add(toleration);
  }
  const earlier = new WidestTolerations();
  const merged = new Map<string, Toleration>();
  for (const toleration of uncovered.reverse()) {
    const text = canonicalJson(toleration);
    if (merged.has(text) || earlier.hasOtherCovering(toleration)) continue;
    merged.set(text, toleration);
    earlier.add(toleration);
  }
  return [...merged.values()];
}

/** Finds a covering toleration without comparing each with each. */
class WidestTolerations {
  /** For each key, effect and value the two that last longest: one of them may be equal to the one in question. */
  private readonly groups = new Map<string, Toleration[]>();

  add(toleration: Toleration): void {
    const { key = '', effect = '', operator, value = '' } = toleration;
    const name = groupName(key, effect, operator === 'Exists' ? undefined : value);
    const group = this.groups.get(name) ?? [];
    if (group.some((known) => deepEqual(known, toleration))) return;
    const widest = [...group, toleration].sort((a, b) => secondsOf(b) - secondsOf(a));
    this.groups.set(name, widest.slice(0, 2));
  }

  hasOtherCovering(narrow: Toleration): boolean {
    const { key = '', effect = '', value = '' } = narrow;
    return ['', effect]
      .flatMap((one) => [groupName('', one, undefined), groupName(key, one, undefined), groupName(key, one, value)])
      .flatMap((name) => this.groups.get(name) ?? [])
      .some((wide) => !deepEqual(wide, narrow) && covers(wide, narrow));
  }
}

/** No `value`: any. */
function groupName(key: string, effect: string, value: string | undefined): string {
  return JSON.stringify([key, effect, value]);
}

function secondsOf({ tolerationSeconds = Number.MAX_VALUE }: Toleration): number {
  return tolerationSeconds;
}

/** Does `wide` tolerate all that `narrow` does? */
export function covers(wide: Toleration, narrow: Toleration): boolean {
  if (deepEqual(wide, narrow)) return true;
  const anyKey = !wide.key && wide.operator === 'Exists';
  if ((wide.key ?? '') !== (narrow.key ?? '') && !anyKey) return false;
  if (wide.effect && wide.effect !== narrow.effect) return false;
  if (wide.effect === 'NoExecute' && wide.tolerationSeconds !== undefined) {
    if (narrow.tolerationSeconds === undefined || narrow.tolerationSeconds > wide.tolerationSeconds) return false;
  }
  if (wide.operator === 'Exists') return true;
  return (narrow.operator || 'Equal') === 'Equal' && (wide.value ?? '') === (narrow.value ?? '');
}
