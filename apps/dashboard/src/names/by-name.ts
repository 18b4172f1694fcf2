/** Made on first use: it loads ICU's data, which no start of a cluster needs. */
let collator: Intl.Collator | undefined;

/** Sorts `node-2` before `node-10`. */
export function byName(one: string, other: string): number {
  collator ??= new Intl.Collator('en', { numeric: true });
  return collator.compare(one, other);
}
