import type { Milliseconds } from '@orrery/runtime';
import { BatchLimit } from './batch-limit.ts';
import { ensureJumps, type Jump, type PacketFilter } from './packet-filter.ts';
import { inner, parseTables, RuleParts, type Tables } from './rule-parts.ts';
import { foldBodies, restoreInputs, withBodies } from './table-change.ts';

/** How often services look whether another program, a firewall that reloads for example, has removed their rules unnoticed by a `FlushMonitor`. */
export const ruleCheckInterval: Milliseconds = 30_000;

/** Keeps one owner's chains in a packet filter, and writes only those that have changed. One call of `write` or `commit` at a time. */
export class RuleKeeper {
  private readonly parts = new RuleParts();
  /** All chains as of the last commit; `isWritten` where that has succeeded. */
  private readonly committed: Tables = new Map();
  /** By table. */
  private readonly bodies = new Map<string, Map<string, string>>();
  private readonly limit = new BatchLimit();
  private isWritten = false;
  private isDoubted = true;
  private isSuspected = false;
  /** Jumps that were added right after a flush lead into empty chains, so they prove nothing until the next look. */
  private hasAddedJumps = false;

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

  /** Has the next `write` check the jumps, which is cheap with any number of rules, and act as after `doubt` if one is missing. */
  suspect(): void {
    this.isSuspected = true;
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
  commit(): Promise<void> {
    return this.limit.fit(() => this.attempt());
  }

  private async attempt(): Promise<void> {
    const { filter, jumps, isSuspected, isDoubted: wasDoubted } = this;
    this.isDoubted = false;
    this.isSuspected = false;
    try {
      const isDoubted = wasDoubted || (isSuspected && (await this.mayBeFlushed()));
      if (isDoubted) this.hasAddedJumps = false;
      const found = isDoubted ? await this.look() : undefined;
      const changes = this.takeChanges();
      const [present, wanted] = found ? [found, this.committed] : changes;
      for (const jump of jumps) if (hasTarget(present, jump) && !hasTarget(wanted, jump)) await filter.removeJump(jump);
      for (const input of this.inputs(present, wanted)) await filter.restore(input);
      const unsure = jumps.filter((jump) => hasTarget(wanted, jump) && (isDoubted || !hasTarget(present, jump)));
      if (unsure.length > 0 && (await ensureJumps(filter, unsure))) this.hasAddedJumps = true;
      this.isWritten = true;
    } catch (error) {
      // Some tables may have been changed and others not.
      this.isWritten = false;
      this.isDoubted = true;
      throw error;
    }
  }

  private async mayBeFlushed(): Promise<boolean> {
    if (this.hasAddedJumps) return true;
    for (const jump of this.jumps)
      if (hasTarget(this.committed, jump) && !(await this.filter.hasJump?.(jump))) return true;
    return false;
  }

  /** Without a limit, one run of `iptables-restore` writes all tables. */
  private inputs(present: Tables, wanted: Tables): string[] {
    const { linesMax } = this.limit;
    const inputs = [...new Set([...wanted.keys(), ...present.keys()])].flatMap((table) => {
      const entries = this.jumps.filter((jump) => jump.table === table).map(targetOf);
      const [before, after] = [inner(present, table), inner(wanted, table)];
      return restoreInputs({ table, before, after, entries, bodies: inner(this.bodies, table) }, linesMax);
    });
    return inputs.length > 1 && !Number.isFinite(linesMax) ? [inputs.join('')] : inputs;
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
    const owned = withBodies(this.owned);
    this.bodies.clear();
    for (const [table, chains] of tables) {
      this.bodies.set(table, foldBodies(chains));
      for (const [chain, { length }] of chains) {
        const written = this.isWritten ? this.committed.get(table)?.get(chain) : undefined;
        if (!owned(chain)) chains.delete(chain);
        else if (written?.length === length) chains.set(chain, written);
      }
    }
    if (this.filter.save) return tables;
    for (const table of new Set(this.jumps.map((jump) => jump.table))) {
      const names = (await this.filter.chains(table)).filter(owned);
      tables.set(table, new Map(names.map((chain) => [chain, ['unknown']])));
    }
    return tables;
  }
}

function targetOf({ rule }: Jump): string {
  return rule[rule.indexOf('-j') + 1] ?? '';
}

function hasTarget(tables: Tables, jump: Jump): boolean {
  return tables.get(jump.table)?.has(targetOf(jump)) ?? false;
}
