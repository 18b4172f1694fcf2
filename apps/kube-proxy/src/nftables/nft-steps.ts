import type { Step } from '@orrery/packet-filter';
import type { Change } from '../data-plane/claims.ts';

/** A part of an nftables table. `head` is its declaration; an element's `name` is that of its set or map; packets fill a set that `isDynamic`. */
export type NftObject =
  | { readonly kind: 'chain'; readonly name: string; readonly head?: string; readonly rules: readonly string[] }
  | { readonly kind: 'set' | 'map'; readonly name: string; readonly head: string; readonly isDynamic?: true }
  | { readonly kind: 'element'; readonly name: string; readonly key: string; readonly verdict: string | undefined };

const phases = ['declare', 'fill', 'replace', 'unlink', 'link', 'hook', 'empty', 'remove'] as const;

/**
 * The commands of `nft` for changes to a table, in steps of at most `linesMax`. Packets may arrive between any two steps: an object is complete before
 * one in use refers to it, and is deleted after the last reference.
 */
export function nftSteps(table: string, changes: readonly Change<NftObject>[], linesMax: number): Step[] {
  const steps = new Map(phases.map((phase) => [phase, [] as Step[]]));
  const add = (phase: (typeof phases)[number], ...step: string[]) => steps.get(phase)?.push(step);
  const named = ({ kind, name }: NftObject) => `${kind} ${table} ${name}`;
  for (const { before, after } of changes) {
    const removal = before?.kind === 'element' ? [`delete ${named(before)} { ${before.key} }`] : [];
    if (after?.kind === 'element') {
      add('link', ...removal, `add ${named(after)} { ${after.key}${after.verdict ? ` : ${after.verdict}` : ''} }`);
    } else if (after) {
      if (!before) add('declare', `add ${named(after)}${after.head ? ` { ${after.head} }` : ''}`);
      if (after.kind !== 'chain') continue;
      const phase = after.head ? 'hook' : before ? 'replace' : 'fill';
      // A chain that is too long grows from its end, which has the last endpoint or the final drop, so that no packet falls through.
      const first = Math.max(0, after.rules.length - (linesMax - 1));
      const rule = (verb: string) => (text: string) => `${verb} rule ${table} ${after.name} ${text}`;
      steps
        .get(phase)
        ?.push([...(before ? [`flush ${named(before)}`] : []), ...after.rules.slice(first).map(rule('add'))]);
      for (const line of after.rules.slice(0, first).reverse().map(rule('insert'))) add(phase, line);
    } else if (before?.kind === 'element') {
      add('unlink', ...removal);
    } else if (before) {
      if (before.kind === 'chain') add('empty', `flush ${named(before)}`);
      add('remove', `delete ${named(before)}`);
    }
  }
  return [...steps.values()].flat();
}
