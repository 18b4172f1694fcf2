import {
  deepEqual,
  defaultRelease,
  type LabelSelector,
  Node,
  Pod,
  type TopologySpreadConstraint,
} from '@orrery/api/objects';
import type { NodeInfo } from '../cluster-cache/node-info.ts';
import { accepted, forGood, type Plugin, type PodOpinion, scoreMax, wakeUp } from '../framework/plugin.ts';
import { ConstraintReader, type ReadConstraint } from './spread-constraint.ts';

export interface PodTopologySpreadArgs {
  /** For pods without constraints of their own. */
  readonly defaultConstraints?: readonly TopologySpreadConstraint[];
  /** `System`, the default: spread a little over nodes and zones. `List`: as `defaultConstraints` say. */
  readonly defaultingType?: 'System' | 'List';
}

/** The pods that belong together with one, by its services and owner, for constraints that name none. `undefined` where there are none. */
export type KindredSelector = (pod: Pod) => LabelSelector | undefined;

const hostnameKey = 'kubernetes.io/hostname';
const systemConstraints: readonly TopologySpreadConstraint[] = [
  { topologyKey: hostnameKey, whenUnsatisfiable: 'ScheduleAnyway', maxSkew: 3 },
  { topologyKey: 'topology.kubernetes.io/zone', whenUnsatisfiable: 'ScheduleAnyway', maxSkew: 5 },
];

const tooUneven: readonly string[] = ["node(s) didn't match pod topology spread constraints"];
const noTopology = forGood("node(s) didn't match pod topology spread constraints (missing required label)");

/** Spreads pods evenly over the domains of a topology: zones, nodes, or what else labels of nodes say. */
export function createPodTopologySpread(
  args: PodTopologySpreadArgs = {},
  kindredOf: KindredSelector = () => undefined,
  release = defaultRelease,
): Plugin {
  const isSystem = args.defaultingType !== 'List';
  const defaults = isSystem ? systemConstraints : (args.defaultConstraints ?? []);
  const reader = new ConstraintReader(release.has('emptySpreadSelectorMatchesAll'));

  const constraintsOf = (pod: Pod): readonly TopologySpreadConstraint[] => {
    const own = pod.spec.topologySpreadConstraints ?? [];
    if (own.length > 0 || defaults.length === 0) return own;
    const labelSelector = kindredOf(pod);
    return labelSelector === undefined ? [] : defaults.map((constraint) => ({ ...constraint, labelSelector }));
  };
  const isHard = ({ whenUnsatisfiable }: TopologySpreadConstraint): boolean => whenUnsatisfiable === 'DoNotSchedule';

  return {
    name: 'PodTopologySpread',
    weight: 2,
    wakeOn: [
      wakeUp(Pod, (pod, { previous, current }) => {
        const isItself = current?.metadata.uid === pod.metadata.uid;
        if (previous && current) return isItself || !deepEqual(previous.metadata.labels, current.metadata.labels);
        return (current ?? previous)?.metadata.namespace === pod.metadata.namespace;
      }),
      wakeUp(Node, (pod, { previous, current }) => {
        const keys = constraintsOf(pod)
          .filter(isHard)
          .map(({ topologyKey }) => topologyKey);
        const places = [previous, current].map((node) => keys.map((key) => node?.metadata.labels?.[key]));
        return !deepEqual(places[0], places[1]) || !deepEqual(previous?.spec.taints, current?.spec.taints);
      }),
    ],
    consider(info, nodes) {
      const all = constraintsOf(info.pod);
      if (all.length === 0) return undefined;
      const needsAll = !isSystem || (info.pod.spec.topologySpreadConstraints ?? []).length > 0;
      const hard = reader.read(info, all.filter(isHard), true);
      const soft = all.filter((constraint) => !isHard(constraint));
      for (const { counts } of hard) counts.update(nodes);
      return {
        ...(hard.length > 0 && limitsOf(info.pod, hard)),
        ...(soft.length > 0 && preferencesOf(() => reader.read(info, soft, needsAll), nodes, needsAll)),
      };
    },
  };
}

/** What hard constraints forbid. */
function limitsOf(pod: Pod, constraints: readonly ReadConstraint[]): PodOpinion {
  const limits = constraints.map((constraint) => ({
    ...constraint,
    itself: constraint.selector.matches(pod.metadata.labels) ? 1 : 0,
  }));
  const assume = (other: Pod, { node }: NodeInfo, count: 1 | -1): void => {
    for (const { counts, topologyKey, isMeant, includes } of limits) {
      if (isMeant(other) && includes(node)) counts.assume(node.metadata.labels?.[topologyKey] ?? '', count);
    }
  };
  return {
    filter: ({ node }) => {
      for (const { counts, topologyKey, maxSkew, minDomains, itself } of limits) {
        const domain = node.metadata.labels?.[topologyKey];
        if (domain === undefined) return noTopology;
        const fewest = counts.domainCount < minDomains ? 0 : counts.fewest;
        if (counts.podsIn(domain) + itself - fewest > maxSkew) return tooUneven;
      }
      return accepted;
    },
    podAdded: ({ pod: other }, node) => assume(other, node, 1),
    podRemoved: ({ pod: other }, node) => assume(other, node, -1),
  };
}

/** How soft constraints compare nodes: fewer pods in the node's domains are better, above all in topologies with many domains. */
function preferencesOf(read: () => ReadConstraint[], all: readonly NodeInfo[], needsAll: boolean): PodOpinion {
  let constraints: readonly (ReadConstraint & { weight: number })[] = [];
  let ignored: readonly boolean[] = [];
  return {
    preScore(nodes) {
      const found = read();
      ignored = nodes.map(
        ({ node }) => needsAll && found.some(({ topologyKey }) => node.metadata.labels?.[topologyKey] === undefined),
      );
      const counting = nodes.filter((_, index) => !ignored[index]);
      constraints = found.map((constraint) => {
        constraint.counts.update(all);
        return { ...constraint, weight: Math.log(domainsAmong(counting, constraint.topologyKey) + 2) };
      });
    },
    score({ labels }) {
      let score = 0;
      for (const { topologyKey, counts, maxSkew, weight } of constraints) {
        const domain = labels?.[topologyKey];
        if (domain !== undefined) score += counts.podsIn(domain) * weight + maxSkew - 1;
      }
      return Math.round(score);
    },
    normalize(scores) {
      const counting = scores.filter((_, index) => !ignored[index]);
      const most = counting.reduce((a, b) => Math.max(a, b), 0);
      const least = counting.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
      return scores.map((score, index) => {
        if (ignored[index]) return 0;
        return most === 0 ? scoreMax : Math.floor((scoreMax * (most + least - score)) / most);
      });
    },
  };
}

/** As upstream, each node counts as a host of its own. */
function domainsAmong(nodes: readonly NodeInfo[], topologyKey: string): number {
  if (topologyKey === hostnameKey) return nodes.length;
  const domains = new Set<string | undefined>();
  for (const { labels } of nodes) domains.add(labels?.[topologyKey]);
  return domains.size;
}
