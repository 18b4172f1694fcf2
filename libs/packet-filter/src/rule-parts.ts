/** Rules by chain, by table. */
export type Tables = Map<string, Map<string, string[]>>;

/** Reads `iptables-save` output or `iptables-restore` input. */
export function parseTables(text: string): Tables {
  const tables: Tables = new Map();
  let chains = new Map<string, string[]>();
  for (const line of text.split('\n')) {
    const [first = '', second = ''] = line.split(' ', 2);
    if (first === '-A') chains.getOrInsert(second, []).push(line);
    else if (first.startsWith(':')) chains.set(first.slice(1), []);
    else if (first.startsWith('*')) chains = inner(tables, first.slice(1));
  }
  return tables;
}

/** Chains that are put together from named parts. A chain has the rules of all parts, in the order of their names. */
export class RuleParts {
  private readonly parts = new Map<string, Tables>();
  /** Rules by part, by chain, by table. */
  private readonly shares = new Map<string, Tables>();
  private readonly changed = new Map<string, Map<string, true>>();

  set(part: string, text: string): void {
    const [before, after] = [this.parts.get(part), parseTables(text)];
    for (const [table, chains] of [...(before ?? []), ...after]) {
      for (const chain of chains.keys()) this.setShare(part, table, chain, after.get(table)?.get(chain));
    }
    if (after.size === 0) this.parts.delete(part);
    else this.parts.set(part, after);
  }

  /** The chains that have changed since the last call; without rules where no part has the chain any more. */
  *takeChanges(): Generator<{ table: string; chain: string; rules: string[] | undefined }> {
    for (const [table, chains] of this.changed) {
      for (const chain of chains.keys()) {
        const shares = this.shares.get(table)?.get(chain);
        yield { table, chain, rules: shares && [...shares.keys()].sort().flatMap((part) => shares.get(part) ?? []) };
      }
    }
    this.changed.clear();
  }

  private setShare(part: string, table: string, chain: string, rules: string[] | undefined): void {
    const chains = inner(this.shares, table);
    const shares = inner(chains, chain);
    if (shares.get(part)?.join('\n') !== rules?.join('\n')) inner(this.changed, table).set(chain, true);
    if (rules) shares.set(part, rules);
    else shares.delete(part);
    if (shares.size === 0) chains.delete(chain);
  }
}

/** The map under a key, which is made where there is none. */
export function inner<V>(outer: Map<string, Map<string, V>>, key: string): Map<string, V> {
  return outer.getOrInsertComputed(key, () => new Map());
}
