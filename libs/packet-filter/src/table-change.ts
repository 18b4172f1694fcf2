import { hash } from 'node:crypto';
import { batchesOf, type Step } from './batch-limit.ts';

/** Rules by chain. */
type Chains = ReadonlyMap<string, readonly string[]>;

/**
 * iptables over nftables sorts the names of the chains that it has to fetch, in quadratic time. Input with more chains than this begins with a listing,
 * for which it fetches all at once.
 */
const namedChainsMax = 500;

/** So many chains that jumps lead into must fit into one transaction. */
const entriesMax = 4;

export interface TableChange {
  readonly table: string;
  readonly before: Chains;
  readonly after: Chains;
  /** The chains that the kernel's own jump into. They change last, and together. */
  readonly entries: readonly string[];
  /**
   * The bodies of chains, which `restoreInputs` updates. A chain in use that is too long for a transaction has one rule, a goto to its body. A new body is
   * filled while no packet reaches it.
   */
  readonly bodies: Map<string, string>;
}

/**
 * The inputs of `iptables-restore --noflush` that lead from one state to the other; none where they are the same. Between two of them, each chain that a
 * packet can reach has either all its old rules or all its new ones.
 */
export function restoreInputs({ table, before, after, entries, bodies }: TableChange, linesMax: number): string[] {
  const changed = [...after].filter(([chain, rules]) => rules.join('\n') !== before.get(chain)?.join('\n'));
  const gone = [...before.keys()].filter((chain) => !after.has(chain));
  const stale = new Set([
    ...gone,
    ...[...gone, ...changed.map(([chain]) => chain)].flatMap((chain) => bodies.get(chain) ?? []),
  ]);
  const fresh = new Map<string, readonly string[]>();
  const replacements: Step[] = [];
  const lastStep: string[] = [];
  for (const [chain, rules] of changed) {
    const oldBody = bodies.get(chain);
    bodies.delete(chain);
    if (!before.has(chain)) {
      fresh.set(chain, rules);
      continue;
    }
    let step = [declaration(chain), ...rules];
    if (step.length > linesMax / entriesMax) {
      const body = nextBody(chain, oldBody);
      bodies.set(chain, body);
      stale.delete(body);
      fresh.set(
        body,
        rules.map((rule) => `-A ${body}${rule.slice(`-A ${chain}`.length)}`),
      );
      step = [declaration(chain), `-A ${chain} -g ${body}`];
    }
    if (entries.includes(chain)) for (const line of step) lastStep.push(line);
    else replacements.push(step);
  }
  for (const chain of gone) bodies.delete(chain);
  const singly = (lines: readonly string[]): Step[] => lines.map((line) => [line]);
  const steps = [
    ...singly([...[...fresh.keys()].map(declaration), ...[...fresh.values()].flat()]),
    ...replacements,
    lastStep,
    ...singly([...[...stale].map(declaration), ...[...stale].map((chain) => `-X ${chain}`)]),
  ];
  return batchesOf(steps, linesMax).map((lines) => inputOf(table, lines));
}

/** Gives each chain the rules of its body, which then is no chain of its own. Returns the bodies. */
export function foldBodies(chains: Map<string, string[]>): Map<string, string> {
  const bodies = new Map<string, string>();
  for (const [chain, rules] of chains) {
    const body = rules.length === 1 ? /^-A \S+ -g (\S+~\S+)$/.exec(rules[0] ?? '')?.[1] : undefined;
    if (body === undefined) continue;
    bodies.set(chain, body);
    chains.set(chain, chains.get(body) ?? []);
    chains.delete(body);
  }
  return bodies;
}

/** Extends a test of chains' names to their bodies, which have the first 20 characters of the name. */
export function withBodies(owned: (chain: string) => boolean): (chain: string) => boolean {
  return (chain) => owned(chain.replace(/~[\w-]{7}$/, ''));
}

/** iptables allows 28 characters. */
function nextBody(chain: string, oldBody = ''): string {
  return `${chain.slice(0, 20)}~${hash('sha256', `${chain} ${oldBody}`, 'base64url').slice(0, 7)}`;
}

function declaration(chain: string): string {
  return `:${chain} - [0:0]`;
}

function inputOf(table: string, lines: readonly string[]): string {
  const declared = lines.filter((line) => line.startsWith(':'));
  const listing = declared.length > namedChainsMax ? ['-S'] : [];
  return [`*${table}`, ...listing, ...declared, ...lines.filter((line) => !line.startsWith(':')), 'COMMIT', ''].join(
    '\n',
  );
}
