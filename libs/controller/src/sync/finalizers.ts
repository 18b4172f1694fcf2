import type { ReconcilerSettings } from '../reconciler/reconciler.ts';

/** The finalizers of a reconciler that has `sync`. */
export class Finalizers {
  /** The one that it sets. */
  readonly own: string;
  /** Those that it removes from a deleted object. */
  readonly removed: readonly string[];
  /** Those that it can be relied on to remove. Without `finalize` or `formerNames`, its role does not allow that. */
  readonly handled: readonly string[];
  private readonly prefix: string;

  constructor(
    { for: type, name, finalizer, formerNames = [] }: ReconcilerSettings,
    private readonly finalizes: boolean,
  ) {
    this.prefix = type?.group.includes('.') ? `${type.group}/` : 'orrery.local/';
    this.own = finalizer ?? this.prefix + name;
    this.removed = [this.own, ...formerNames.map((former) => (former.includes('/') ? former : this.prefix + former))];
    this.handled = finalizes || formerNames.length > 0 ? this.removed : [];
  }

  holds(finalizers: readonly string[] = []): boolean {
    return finalizers.some((name) => this.removed.includes(name));
  }

  /** What an object that is not being deleted should have; `undefined` if it has that. */
  wanted(finalizers: readonly string[]): string[] | undefined {
    const isKept = (name: string) => (this.finalizes && name === this.own) || !this.handled.includes(name);
    const isMissing = this.finalizes && !finalizers.includes(this.own);
    if (!isMissing && finalizers.every(isKept)) return undefined;
    return [...finalizers.filter(isKept), ...(isMissing ? [this.own] : [])];
  }

  /** Whether the finalizer may be of an earlier version of this reconciler. */
  isOfOwnGroup(finalizer: string): boolean {
    return finalizer.startsWith(this.prefix) || finalizer.split('/')[0] === this.own.split('/')[0];
  }

  /** The entry of `formerNames` that stands for it. */
  nameOf(finalizer: string): string {
    return finalizer.startsWith(this.prefix) ? finalizer.slice(this.prefix.length) : finalizer;
  }
}
