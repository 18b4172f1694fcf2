/** A `Map` of at most `sizeMax` entries, ordered by their last `set` or `use`. When it is full, the oldest is evicted; `get` changes no order. */
export class BoundedMap<K, V> extends Map<K, V> {
  /** Often one key is used many times in a row, and need not be moved. */
  private newest: K | undefined;

  constructor(private readonly sizeMax: number) {
    super();
  }

  override set(key: K, value: V): this {
    this.delete(key);
    super.set(key, value);
    this.newest = key;
    if (this.size > this.sizeMax) this.delete(this.keys().next().value as K);
    return this;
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
