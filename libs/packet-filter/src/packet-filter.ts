export type Table = 'nat' | 'filter' | 'mangle';

/** A rule in one of the kernel's own chains that leads into a chain of ours; put first in its chain. */
export interface Jump {
  readonly table: Table;
  readonly chain: string;
  /** The rule as iptables arguments, `-j` included, without the chain: `-m comment --comment "x" -j KUBE-SERVICES`. */
  readonly rule: readonly string[];
}

/** The packet filter of one network namespace, for one IP family. Failures are `PacketFilterError`. */
export interface PacketFilter {
  /** Names of the chains that a table has now. */
  chains(table: Table): Promise<string[]>;
  /** All tables as `iptables-save` writes them. Without it, a `RuleKeeper` writes all its chains at each check. */
  save?(): Promise<string>;
  /** Applies `iptables-restore` input: the chains declared in it are replaced as a whole, others stay. All or nothing for each table. */
  restore(input: string): Promise<void>;
  /** Adds the jump unless it is there. Its target must exist. */
  ensureJump(jump: Jump): Promise<void>;
  /** The same for many, where the filter can look at all of them at once. Used through `ensureJumps`. */
  ensureJumps?(jumps: readonly Jump[]): Promise<boolean>;
  /** Whether the jump is there, without reading other chains. */
  hasJump?(jump: Jump): Promise<boolean>;
  /** Removes the jump; nothing happens where there is none. */
  removeJump(jump: Jump): Promise<void>;
}

/** The packet filter refused a change; nothing of the table in question was changed. */
export class PacketFilterError extends Error {
  override readonly name = 'PacketFilterError';
  constructor(
    readonly command: string,
    readonly output: string,
    options?: ErrorOptions,
  ) {
    super(`${command} failed: ${output.trim()}`, options);
  }
}

/** Adds the jumps that are not there. Their targets must exist. Resolves with whether one may have been missing. */
export async function ensureJumps(filter: PacketFilter, jumps: readonly Jump[]): Promise<boolean> {
  if (filter.ensureJumps) return filter.ensureJumps(jumps);
  for (const jump of jumps) await filter.ensureJump(jump);
  return true;
}
