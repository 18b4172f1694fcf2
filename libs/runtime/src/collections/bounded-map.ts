/** A `Map` of at most `sizeMax` entries, ordered by their last `set` or `use`. When it is full, the oldest is evicted; `get` changes no order. */
export class BoundedMap<K, V> extends Map<K, V> {
  /** Often one key is used many times in a row, and need not be moved. */
  private newest: K | undefined;

  /** Kept between evictions: a new iterator would step over all slots that were emptied before. */
  private oldest: Iterator<K> | undefined;

  constructor(private readonly sizeMax: number) {
    super();
  }

  override set(key: K, value: V): this {
    this.delete(key);
    super.set(key, value);
    this.newest = key;
    if (this.size <= this.sizeMax) this.oldest = undefined;
    else {
      this.oldest ??= this.keys();
      this.delete(this.oldest.next().value as K);
    }
    return this;
  }

  /** The inherited one does not call `set`, and would evict nothing. */
  override getOrInsert(key: K, value: V): V {
    return this.getOrInsertComputed(key, () => value);
  }

  override getOrInsertComputed(key: K, create: (key: K) => V): V {
    if (!this.has(key)) this.set(key, create(key));
    return this.get(key) as V;
  }

  override clear(): void {
    super.clear();
    this.oldest = undefined;
  }

  /** As `get`, and makes the entry the newest, as an LRU cache does. */
  use(key: K): V | undefined {
    const value = this.get(key);
    if (value !== undefined && key !== this.newest) this.set(key, value);
    return value;
  }

  /** As `use`; a missing entry is created. */
  useOrCreate(key: K, create: () => V): V {
    const known = this.use(key);
    if (known !== undefined) return known;
    const value = create();
    this.set(key, value);
    return value;
  }
}
