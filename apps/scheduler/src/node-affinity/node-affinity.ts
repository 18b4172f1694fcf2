import {
  matchesAnyTerm,
  matchesTerm,
  type Node,
  type NodeAffinity,
  type NodeSelectorTerm,
  type Pod,
} from '@orrery/api/objects';
import type { NodeInfo } from '../cluster-cache/node-info.ts';
import { accepted, forGood, normalizeByMax, type Plugin, type PodOpinion } from '../framework/plugin.ts';
import { whenNodeTurns } from '../framework/wake-ups.ts';
import { requiresOf } from './required-nodes.ts';

const unwanted = forGood("node(s) didn't match Pod's node affinity/selector");
const notEnforced = forGood("node(s) didn't match scheduler-enforced node affinity");
const conflict = { reason: 'pod affinity terms conflict', forGood: true } as const;

export interface NodeAffinityArgs {
  /** Holds for all pods, beside their own. */
  readonly addedAffinity?: NodeAffinity;
}

/** The pod's `nodeSelector` and required node affinity must hold; each preferred term that holds adds its weight. */
export function createNodeAffinity({ addedAffinity }: NodeAffinityArgs = {}): Plugin {
  const enforced = addedAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const addedPreferences = addedAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  const isEnforced = (node: Node): boolean => enforced === undefined || matchesAnyTerm(enforced, node);

  return {
    name: 'NodeAffinity',
    weight: 2,
    wakeOn: [whenNodeTurns((pod, node) => isEnforced(node) && requiresOf(pod)(node))],
    consider({ pod }) {
      const preferred = [
        ...addedPreferences,
        ...(pod.spec.affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []),
      ];
      const opinion: { -readonly [Key in keyof PodOpinion]: PodOpinion[Key] } = {};
      if (isDemanding(pod) || enforced !== undefined) {
        const fits = requiresOf(pod);
        const names = namedNodes(requiredTerms(pod));
        if (names?.size === 0) return { rejection: conflict };
        if (names !== undefined) opinion.nodeNames = names;
        opinion.filter = ({ node }) => (isEnforced(node) ? (fits(node) ? accepted : unwanted) : notEnforced);
      }
      if (preferred.length > 0) {
        opinion.score = ({ node }: NodeInfo) =>
          preferred.reduce((sum, { weight, preference }) => sum + (matchesTerm(preference, node) ? weight : 0), 0);
        opinion.normalize = (scores) => normalizeByMax(scores);
      }
      return opinion.filter || opinion.score ? opinion : undefined;
    },
  };
}

function requiredTerms({ spec }: Pod): readonly NodeSelectorTerm[] | undefined {
  return spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
}

function isDemanding(pod: Pod): boolean {
  return requiredTerms(pod) !== undefined || Object.keys(pod.spec.nodeSelector ?? {}).length > 0;
}

/** The only nodes that can match, where each term names some: so DaemonSets choose theirs. */
function namedNodes(terms: readonly NodeSelectorTerm[] = []): ReadonlySet<string> | undefined {
  const all = new Set<string>();
  for (const { matchFields = [] } of terms) {
    const named = matchFields.filter(({ key, operator }) => key === 'metadata.name' && operator === 'In');
    const [first, ...others] = named.map(({ values = [] }) => values);
    if (first === undefined) return undefined;
    for (const name of first) if (others.every((names) => names.includes(name))) all.add(name);
  }
  return terms.length === 0 ? undefined : all;
}
