import type { Milliseconds } from '@orrery/runtime';
import { ensureJumps, type Jump, type PacketFilter } from './packet-filter.ts';
import { inner, parseTables, RuleParts, type Tables } from './rule-parts.ts';

/** How often services look whether another program, a firewall that reloads for example, has removed their rules. */
export const ruleCheckInterval: Milliseconds = 30_000;

/**
 * iptables over nftables sorts the names of the chains that it has to fetch, in quadratic time. Input with more chains than this begins with a listing,
 * for which it fetches all at once.
 */
const namedChainsMax = 500;

/** Keeps one owner's chains in a packet filter, and writes only those that have changed. One call of `write` or `commit` at a time. */
export class RuleKeeper {
  private readonly parts = new RuleParts();
  /** All chains as of the last commit; `isWritten` where that has succeeded. */
  private readonly committed: Tables = new Map();
  private isWritten = false;
  private isDoubted = true;

  /** `owned` tells the owner's chains by name. Each of the `jumps` is in place while its target exists. */
  constructor(
    private readonly filter: PacketFilter,
    private readonly owned: (chain: string) => boolean,
    private readonly jumps: readonly Jump[],
  ) {}

  /** Has the next `write` look at the filter, and put back chains, rules and jumps that are missing. */
  doubt(): void {
    this.isDoubted = true;
  }

  /** `rules`: all of the owner's chains, as `iptables-restore` input. Its other chains are removed. Throws `PacketFilterError`. */
  write(rules: string): Promise<void> {
    this.set('', rules);
    return this.commit();
  }

  /** Notes a part of the rules for the next `commit`; an empty text removes it. Parts that add to the same chain follow in the order of their names. */
  set(part: string, rules: string): void {
    this.parts.set(part, rules);
  }

  /** Writes the chains of the parts that have changed, without looking at the others. Throws `PacketFilterError`. */
  async commit(): Promise<void> {
    const { filter, jumps, isDoubted } = this;
    this.isDoubted = false;
    try {
      const found = isDoubted ? await this.look() : undefined;
      const changes = this.takeChanges();
      const [present, wanted] = found ? [found, this.committed] : changes;
      for (const jump of jumps) if (hasTarget(present, jump) && !hasTarget(wanted, jump)) await filter.removeJump(jump);
      const input = difference(present, wanted);
      if (input !== '') await filter.restore(input);
      const unsure = jumps.filter((jump) => hasTarget(wanted, jump) && (isDoubted || !hasTarget(present, jump)));
      if (unsure.length > 0) await ensureJumps(filter, unsure);
      this.isWritten = true;
    } catch (error) {
      // Some tables may have been changed and others not.
      this.isWritten = false;
      this.isDoubted = true;
      throw error;
    }
  }

  /** The changed chains, before and after. */
  private takeChanges(): [Tables, Tables] {
    const [before, after]: [Tables, Tables] = [new Map(), new Map()];
    for (const { table, chain, rules } of this.parts.takeChanges()) {
      const chains = inner(this.committed, table);
      const old = chains.get(chain);
      if (old) inner(before, table).set(chain, old);
      if (rules) for (const target of [chains, inner(after, table)]) target.set(chain, rules);
      else chains.delete(chain);
    }
    return [before, after];
  }

  /** The owner's chains in the filter. iptables tells rules in words of its own, so a chain of the written length counts as unchanged. */
  private async look(): Promise<Tables> {
    const tables = this.filter.save ? parseTables(await this.filter.save()) : new Map<string, Map<string, string[]>>();
    for (const [table, chains] of tables) {
      for (const [chain, { length }] of chains) {
        const written = this.isWritten ? this.committed.get(table)?.get(chain) : undefined;
        if (!this.owned(chain)) chains.delete(chain);
        else if (written?.length === length) chains.set(chain, written);
      }
    }
    if (this.filter.save) return tables;
    for (const table of new Set(this.jumps.map((jump) => jump.table))) {
      const names = (await this.filter.chains(table)).filter(this.owned);
      tables.set(table, new Map(names.map((chain) => [chain, ['unknown']])));
    }
    return tables;
  }
}

function hasTarget(tables: Tables, { table, rule }: Jump): boolean {
  return tables.get(table)?.has(rule[rule.indexOf('-j') + 1] ?? '') ?? false;
}

/** The `iptables-restore --noflush` input that leads from one state to the other; empty where they are the same. */
function difference(present: Tables, wanted: Tables): string {
  const texts = [...new Set([...wanted.keys(), ...present.keys()])].map((table) => {
    const [before, after] = [present.get(table), wanted.get(table)];
    const changed = [...(after ?? [])].filter(([chain, rules]) => rules.join('\n') !== before?.get(chain)?.join('\n'));
    const stale = [...(before?.keys() ?? [])].filter((chain) => !after?.has(chain));
    const declared = [...changed.map(([chain]) => chain), ...stale].map((chain) => `:${chain} - [0:0]`);
    if (declared.length === 0) return '';
    const rules = changed.flatMap(([, lines]) => lines);
    const listing = declared.length > namedChainsMax ? ['-S'] : [];
    return [`*${table}`, ...listing, ...declared, ...rules, ...stale.map((chain) => `-X ${chain}`), 'COMMIT', ''].join(
      '\n',
    );
  });
  return texts.join('');
}
