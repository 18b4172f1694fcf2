const none: readonly never[] = [];

/**
 * A map for a handful of entries, of which every pod has several: an empty `Map` takes 184 bytes, this one 32. Lookups are linear.
 * Iterators show the entries as they were at the start.
 */
export class SmallMap<K, V> implements ReadonlyMap<K, V> {
  /** Keys and values in turn. Replaced by each change, so that it has no spare capacity. */
  private slots: readonly (K | V)[] = none;

  get size(): number {
    return this.slots.length / 2;
  }

  has(key: K): boolean {
    return this.placeOf(key) >= 0;
  }

  get(key: K): V | undefined {
    const at = this.placeOf(key);
    return at < 0 ? undefined : (this.slots[at + 1] as V);
  }

  set(key: K, value: V): this {
    const at = this.placeOf(key);
    this.slots = at < 0 ? this.slots.concat([key, value]) : this.slots.with(at + 1, value);
    return this;
  }

  delete(key: K): boolean {
    const at = this.placeOf(key);
    if (at >= 0) this.slots = this.size === 1 ? none : this.slots.toSpliced(at, 2);
    return at >= 0;
  }

  clear(): void {
    this.slots = none;
  }

  keys(): MapIterator<K> {
    return this.slots.filter((_, at) => at % 2 === 0).values() as MapIterator<K>;
  }

  values(): MapIterator<V> {
    return this.slots.filter((_, at) => at % 2 === 1).values() as MapIterator<V>;
  }

  entries(): MapIterator<[K, V]> {
    const { slots } = this;
    const entries: [K, V][] = [];
    for (let at = 0; at < slots.length; at += 2) entries.push([slots[at] as K, slots[at + 1] as V]);
    return entries.values();
  }

  [Symbol.iterator](): MapIterator<[K, V]> {
    return this.entries();
  }

  forEach(visit: (value: V, key: K, map: ReadonlyMap<K, V>) => void): void {
    for (const [key, value] of this) visit(value, key, this);
  }

  private placeOf(key: K): number {
    const { slots } = this;
    for (let at = 0; at < slots.length; at += 2) if (slots[at] === key) return at;
    return -1;
  }
}
