import { JsonTally, requestSizeMax } from '../limits/json-size.ts';
import { setField } from '../object/set-field.ts';
import { copyJson } from '../schema/copy-json.ts';
import type { JsonValue } from './json-value.ts';
import { copyOrders, type KeyOrders } from './key-order.ts';
import { PatchError } from './patch-error.ts';

export type Container = JsonValue[] | Record<string, JsonValue | undefined>;

/** Items that the insertions and removals of one patch may shift in their lists: 10,000 operations at the head of a list of 5,000. */
const shiftedItemsMax = 50_000_000;

/** A document while a JSON patch changes it. Each object or list is copied before its first change, and only then. */
export class Draft {
  private readonly own = new Set<unknown>();
  private readonly copied = new JsonTally();
  private shiftedItems = 0;

  constructor(
    public root: JsonValue,
    private readonly orders?: KeyOrders,
  ) {}

  /** The object or list that `keys` lead to, free to be changed. It must exist. */
  writable(keys: readonly string[]): Container {
    let container = this.owned(this.root);
    this.root = container;
    for (const key of keys) {
      const parent = container;
      if (Array.isArray(parent)) {
        const index = Number(key) < 0 ? Number(key) + parent.length : Number(key);
        container = this.owned(parent[index]);
        parent[index] = container;
      } else {
        container = this.owned(parent[key]);
        setField(parent, key, container);
      }
    }
    return container;
  }

  /** For a list that `writable` has given. Throws `PatchError` past the limit. */
  splice(list: JsonValue[], index: number, removed: number, ...added: JsonValue[]): void {
    this.shiftedItems += list.length - index;
    if (this.shiftedItems > shiftedItemsMax) {
      throw new PatchError('tooLarge', `a JSON patch may shift at most ${shiftedItemsMax} list items`);
    }
    list.splice(index, removed, ...added);
  }

  /** Throws `PatchError` where all copies together pass the size of a request, which is upstream's limit. */
  copyOf(value: JsonValue): JsonValue {
    if (this.copied.add(value)) {
      const copy = copyJson(value);
      if (this.orders) copyOrders(this.orders, value, copy);
      return copy;
    }
    const limit = `${requestSizeMax.bytes} bytes and ${requestSizeMax.values} values`;
    throw new PatchError(
      'tooMuchCopied',
      `Unable to complete the copy, the accumulated size increase of copy is ${this.copied.excess}, exceeding the limit of ${limit}`,
    );
  }

  private owned(value: JsonValue | undefined): Container {
    if (this.own.has(value)) return value as Container;
    const copy = Array.isArray(value) ? [...value] : { ...(value as object) };
    this.own.add(copy);
    return copy as Container;
  }
}
