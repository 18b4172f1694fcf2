import { isDeepStrictEqual } from 'node:util';

/** `before` is undefined for a new thing, `after` for one that is gone. */
export interface Change<T> {
  readonly before: T | undefined;
  readonly after: T | undefined;
}

/** Things that the kernel holds once, though several services may ask for them: an external address, for example. The oldest claim wins. */
export class Claims<T> {
  /** By id, then by owner. */
  private readonly claims = new Map<string, Map<string, T>>();
  private readonly idsByOwner = new Map<string, string[]>();
  private readonly before = new Map<string, T | undefined>();

  constructor(private readonly idOf: (thing: T) => string) {}

  /** Replaces all of an owner's claims. */
  set(owner: string, things: readonly T[]): void {
    const wanted = new Map(things.map((thing) => [this.idOf(thing), thing]));
    for (const id of new Set([...(this.idsByOwner.get(owner) ?? []), ...wanted.keys()])) {
      if (!this.before.has(id)) this.before.set(id, this.get(id));
      const owners = this.claims.get(id) ?? new Map<string, T>();
      const thing = wanted.get(id);
      if (thing === undefined) owners.delete(owner);
      else owners.set(owner, thing);
      if (owners.size === 0) this.claims.delete(id);
      else this.claims.set(id, owners);
    }
    if (wanted.size === 0) this.idsByOwner.delete(owner);
    else this.idsByOwner.set(owner, [...wanted.keys()]);
  }

  get(id: string): T | undefined {
    return this.claims.get(id)?.values().next().value;
  }

  all(): T[] {
    return [...this.claims.keys()].flatMap((id) => this.get(id) ?? []);
  }

  /** The changes since the last call, or those that lead away from `present` where that is given. */
  takeChanges(present?: readonly T[]): Change<T>[] {
    if (present) {
      this.before.clear();
      for (const id of this.claims.keys()) this.before.set(id, undefined);
      for (const thing of present) this.before.set(this.idOf(thing), thing);
    }
    const changes = [...this.before].map(([id, before]) => ({ before, after: this.get(id) }));
    this.before.clear();
    return changes.filter(({ before, after }) => !isDeepStrictEqual(before, after));
  }
}
