import { interned } from '@orrery/runtime';

/** Finds records by something that does not change in their life. Records without it are in no group. */
export class RecordIndex<T extends { readonly id: string }> {
  /** Nearly all groups have one or two records. */
  private readonly groups = new Map<string, readonly T[]>();

  constructor(private readonly keyOf: (record: T) => string | undefined) {}

  /** In the order of their making. */
  of(key: string): Iterable<T> {
    return this.groups.get(key) ?? [];
  }

  /** A record of the same id is replaced. */
  add(record: T): void {
    const key = this.keyOf(record);
    if (key === undefined) return;
    const group = this.groups.get(key) ?? [];
    const at = group.findIndex(({ id }) => id === record.id);
    this.groups.set(interned(key), at < 0 ? group.concat([record]) : group.with(at, record));
  }

  remove(record: T): void {
    const key = this.keyOf(record);
    const group = key === undefined ? undefined : this.groups.get(key);
    if (key === undefined || group === undefined) return;
    const rest = group.filter(({ id }) => id !== record.id);
    if (rest.length === 0) this.groups.delete(key);
    else this.groups.set(key, rest);
  }
}
