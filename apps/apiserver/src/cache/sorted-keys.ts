/** So many waiting changes are cheaper one by one than by sorting. */
const splicedMax = 16;

/** A set of keys that is put in order only when it is read: an insertion into a sorted array of half a million Events would move half of them. */
export class SortedKeys {
  private sorted: string[] = [];
  /** Since the last read. No key is in both; those in `removed` are in `sorted`, those in `added` are not. */
  private readonly added = new Set<string>();
  private readonly removed = new Set<string>();

  /** The key must not be in the set. */
  add(key: string): void {
    if (!this.removed.delete(key)) this.added.add(key);
  }

  /** The key must be in the set. */
  delete(key: string): void {
    if (!this.added.delete(key)) this.removed.add(key);
    if (this.removed.size > splicedMax + this.sorted.length / 2) this.sort();
  }

  /** In order, from `from` on, until `visit` returns false. It must not change the set. */
  visit(from: string, visit: (key: string) => boolean): void {
    this.sort();
    const { sorted } = this;
    for (let at = positionOf(sorted, from); at < sorted.length && visit(sorted[at] as string);) at += 1;
  }

  private sort(): void {
    const { sorted, added, removed } = this;
    if (added.size + removed.size === 0) return;
    if (added.size + removed.size <= splicedMax) {
      for (const key of removed) sorted.splice(positionOf(sorted, key), 1);
      for (const key of added) sorted.splice(positionOf(sorted, key), 0, key);
    } else {
      const kept = removed.size === 0 ? sorted : sorted.filter((key) => !removed.has(key));
      this.sorted = merged(kept, [...added].sort());
    }
    added.clear();
    removed.clear();
  }
}

function merged(old: readonly string[], added: readonly string[]): string[] {
  const all: string[] = [];
  let at = 0;
  for (const key of added) {
    for (const end = positionOf(old, key); at < end; at += 1) all.push(old[at] as string);
    all.push(key);
  }
  return all.concat(old.slice(at));
}

function positionOf(sorted: readonly string[], key: string): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as string) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
