import type { Milliseconds } from '@orrery/runtime';
import { ensureJumps, type Jump, type PacketFilter } from './packet-filter.ts';

/** How often services look whether another program, a firewall that reloads for example, has removed their rules. */
export const ruleCheckInterval: Milliseconds = 30_000;

/** Rules by chain, by table. */
type Tables = Map<string, Map<string, string[]>>;

/** Keeps one owner's chains in a packet filter, and writes only those that have changed. One call of `write` at a time. */
export class RuleKeeper {
  private written: Tables = new Map();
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
  async write(rules: string): Promise<void> {
    const { filter, jumps, isDoubted } = this;
    this.isDoubted = false;
    const wanted = parseTables(rules);
    try {
      const present = isDoubted ? await this.look() : this.written;
      for (const jump of jumps) if (hasTarget(present, jump) && !hasTarget(wanted, jump)) await filter.removeJump(jump);
      const input = difference(present, wanted);
      if (input !== '') await filter.restore(input);
      const unsure = jumps.filter((jump) => hasTarget(wanted, jump) && (isDoubted || !hasTarget(present, jump)));
      if (unsure.length > 0) await ensureJumps(filter, unsure);
      this.written = wanted;
    } catch (error) {
      // Some tables may have been changed and others not.
      this.written = new Map();
      this.isDoubted = true;
      throw error;
    }
  }

  /** The owner's chains in the filter. iptables tells rules in words of its own, so a chain of the written length counts as unchanged. */
  private async look(): Promise<Tables> {
    const tables = this.filter.save ? parseTables(await this.filter.save()) : new Map<string, Map<string, string[]>>();
    for (const [table, chains] of tables) {
      for (const [chain, { length }] of chains) {
        const written = this.written.get(table)?.get(chain);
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

function parseTables(text: string): Tables {
  const tables: Tables = new Map();
  let chains = new Map<string, string[]>();
  for (const line of text.split('\n')) {
    const [first = '', second = ''] = line.split(' ', 2);
    if (first === '-A') chains.get(second)?.push(line);
    else if (first.startsWith(':')) chains.set(first.slice(1), []);
    else if (first.startsWith('*')) {
      chains = new Map();
      tables.set(first.slice(1), chains);
    }
  }
  return tables;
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
    return [`*${table}`, ...declared, ...rules, ...stale.map((chain) => `-X ${chain}`), 'COMMIT', ''].join('\n');
  });
  return texts.join('');
}
