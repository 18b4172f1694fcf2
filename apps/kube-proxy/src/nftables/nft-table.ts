import { type Change, Claims } from '../data-plane/claims.ts';

/** A part of an nftables table. `head` is its declaration; an element's `name` is that of its set or map; packets fill a set that `isDynamic`. */
export type NftObject =
  | { readonly kind: 'chain'; readonly name: string; readonly head?: string; readonly rules: readonly string[] }
  | { readonly kind: 'set' | 'map'; readonly name: string; readonly head: string; readonly isDynamic?: true }
  | { readonly kind: 'element'; readonly name: string; readonly key: string; readonly verdict: string | undefined };

/** The number of rules or elements, by `chain NAME`, `set NAME` and `map NAME`. */
export type Census = ReadonlyMap<string, number>;

/** What a table should hold, and the commands of `nft` that make it so. Each list of commands is one transaction. */
export class NftTable {
  readonly objects = new Claims<NftObject>(idOf);

  /** `name`: with its family, `ip kube-proxy`. */
  constructor(readonly name: string) {}

  /** Writes what has changed since the last commands. */
  update(): string[] {
    return this.commands(this.objects.takeChanges());
  }

  /** Replaces whatever is `present`. Dynamic sets stay, so that clients keep their endpoints. */
  rewrite(present: Census): string[] {
    const stale = [...present.keys()].filter((id) => !this.isDynamic(id));
    // Maps refer to chains.
    const ordered = [...stale.filter((id) => !id.startsWith('chain')), ...stale.filter((id) => id.startsWith('chain'))];
    return [
      `add table ${this.name}`,
      ...(stale.length === present.size
        ? [`delete table ${this.name}`, `add table ${this.name}`]
        : [`flush table ${this.name}`, ...ordered.map((id) => `delete ${id.replace(' ', ` ${this.name} `)}`)]),
      ...this.commands(this.objects.takeChanges([])),
    ];
  }

  /** `nft` tells rules in words of its own, so only names and numbers are compared. */
  matches(present: Census): boolean {
    const wanted = new Map<string, number>();
    for (const object of this.objects.all()) {
      const id = object.kind === 'element' ? `${object.verdict ? 'map' : 'set'} ${object.name}` : idOf(object);
      wanted.set(
        id,
        (wanted.get(id) ?? 0) + (object.kind === 'chain' ? object.rules.length : Number(object.kind === 'element')),
      );
    }
    return (
      wanted.size === present.size &&
      [...present].every(([id, count]) => wanted.get(id) === count || this.isDynamic(id))
    );
  }

  private isDynamic(id: string): boolean {
    return 'isDynamic' in (this.objects.get(id) ?? {});
  }

  /** An object is declared before anything refers to it, and deleted after the last reference. */
  private commands(changes: readonly Change<NftObject>[]): string[] {
    const steps: Record<'empty' | 'declare' | 'fill' | 'remove', string[]> = {
      empty: [],
      declare: [],
      fill: [],
      remove: [],
    };
    const named = ({ kind, name }: NftObject) => `${kind} ${this.name} ${name}`;
    for (const { before, after } of changes) {
      if (before?.kind === 'chain') steps.empty.push(`flush ${named(before)}`);
      if (before?.kind === 'element') steps.empty.push(`delete ${named(before)} { ${before.key} }`);
      else if (before && !after) steps.remove.push(`delete ${named(before)}`);

      if (after?.kind === 'element')
        steps.fill.push(`add ${named(after)} { ${after.key}${after.verdict ? ` : ${after.verdict}` : ''} }`);
      else if (after && !before) steps.declare.push(`add ${named(after)}${after.head ? ` { ${after.head} }` : ''}`);
      if (after?.kind === 'chain')
        for (const rule of after.rules) steps.fill.push(`add rule ${this.name} ${after.name} ${rule}`);
    }
    return Object.values(steps).flat();
  }
}

/** Counts in the output of `nft list table`. */
export function censusOf(listing: string): Census {
  const census = new Map<string, number>();
  for (const [, id = '', body = ''] of listing.matchAll(/^\t((?:chain|set|map) \S+) \{\n(.*?)^\t\}/gms)) {
    const parts = id.startsWith('chain') ? body.match(/^\t\t(?!type )/gm) : body.split('elements = ')[1]?.split(',');
    census.set(id, parts?.length ?? 0);
  }
  return census;
}

function idOf(object: NftObject): string {
  return `${object.kind} ${object.name}${object.kind === 'element' ? ` ${object.key}` : ''}`;
}
