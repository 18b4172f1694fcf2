interface Entry<T> {
  readonly key: string;
  readonly item: T;
  /** Among equals the one that came first is first. */
  readonly order: number;
}

/** Items by key, the first one by `before` on top. Every step costs the logarithm of their number. */
export class KeyedHeap<T> {
  private readonly items: Entry<T>[] = [];
  private readonly places = new Map<string, number>();
  private lastOrder = 0;

  constructor(private readonly before: (a: T, b: T) => boolean) {}

  get size(): number {
    return this.items.length;
  }

  get(key: string): T | undefined {
    const place = this.places.get(key);
    return place === undefined ? undefined : this.items[place]?.item;
  }

  peek(): T | undefined {
    return this.items[0]?.item;
  }

  /** Adds the item, or puts it in the place of the one with this key. */
  set(key: string, item: T): void {
    const place = this.places.get(key);
    if (place !== undefined) {
      this.put(place, { key, item, order: this.items[place]?.order ?? 0 });
      this.settle(place);
      return;
    }
    this.lastOrder += 1;
    this.items.push({ key, item, order: this.lastOrder });
    this.places.set(key, this.items.length - 1);
    this.rise(this.items.length - 1);
  }

  delete(key: string): boolean {
    const place = this.places.get(key);
    if (place === undefined) return false;
    this.places.delete(key);
    const last = this.items.pop();
    if (last !== undefined && place < this.items.length) {
      this.put(place, last);
      this.settle(place);
    }
    return true;
  }

  /** Removes and answers the first item. */
  shift(): T | undefined {
    const [first] = this.items;
    if (first === undefined) return undefined;
    this.delete(first.key);
    return first.item;
  }

  private put(place: number, entry: Entry<T>): void {
    this.items[place] = entry;
    this.places.set(entry.key, place);
  }

  private settle(place: number): void {
    this.rise(place);
    this.sink(place);
  }

  private rise(from: number): void {
    for (let place = from; place > 0;) {
      const parent = (place - 1) >> 1;
      if (!this.isBefore(place, parent)) return;
      this.swap(place, parent);
      place = parent;
    }
  }

  private sink(from: number): void {
    for (let place = from; ;) {
      let first = place;
      for (const child of [2 * place + 1, 2 * place + 2]) {
        if (child < this.items.length && this.isBefore(child, first)) first = child;
      }
      if (first === place) return;
      this.swap(place, first);
      place = first;
    }
  }

  private isBefore(a: number, b: number): boolean {
    const [one, other] = [this.items[a], this.items[b]];
    if (one === undefined || other === undefined) return false;
    return this.before(one.item, other.item) || (one.order < other.order && !this.before(other.item, one.item));
  }

  private swap(a: number, b: number): void {
    const [one, other] = [this.items[a], this.items[b]];
    if (one === undefined || other === undefined) return;
    this.put(a, other);
    this.put(b, one);
  }
}
