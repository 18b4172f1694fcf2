import {
  type LabelMatcher,
  type LabelSelector,
  labelSelectorMatcher,
  type Node,
  type Pod,
  type TopologySpreadConstraint,
  tolerates,
} from '@orrery/api/objects';
import { BoundedMap } from '@orrery/runtime';
import { countPods, type PodInfo } from '../cluster-cache/node-info.ts';
import { requiresOf } from '../node-affinity/required-nodes.ts';
import { SpreadCounts } from './spread-counts.ts';

/** A constraint as it holds for one pod. */
export interface ReadConstraint {
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains: number;
  readonly selector: LabelMatcher;
  readonly counts: SpreadCounts;
  /** Whether another pod counts, on a node that counts. */
  isMeant(pod: Pod): boolean;
  includes(node: Node): boolean;
}

/** Different constraints of pods whose counts are kept. */
const countsMax = 64;

/** Reads constraints; those of pods made from one template share their counts. */
export class ConstraintReader {
  private readonly known = new BoundedMap<string, Omit<ReadConstraint, 'maxSkew' | 'minDomains'>>(countsMax);

  constructor(private readonly emptyMatchesAll: boolean) {}

  /** With `needsAll`, nodes count that have the labels of all the constraints. */
  read({ pod }: PodInfo, constraints: readonly TopologySpreadConstraint[], needsAll: boolean): ReadConstraint[] {
    const keys = needsAll ? constraints.map(({ topologyKey }) => topologyKey) : [];
    return constraints.map((constraint) => {
      const { maxSkew, minDomains = 1 } = constraint;
      const id = JSON.stringify([pod.metadata.namespace, keys, ...identityOf(pod, constraint)]);
      return {
        ...this.known.useOrCreate(id, () => readConstraint(pod, constraint, keys, this.emptyMatchesAll)),
        maxSkew,
        minDomains,
      };
    });
  }
}

const honorsAffinity = ({ nodeAffinityPolicy }: TopologySpreadConstraint): boolean => nodeAffinityPolicy !== 'Ignore';
const honorsTaints = ({ nodeTaintsPolicy }: TopologySpreadConstraint): boolean => nodeTaintsPolicy === 'Honor';

/** All on which the counts depend. */
function identityOf(pod: Pod, constraint: TopologySpreadConstraint): unknown[] {
  const { nodeSelector, affinity, tolerations } = pod.spec;
  return [
    constraint.topologyKey,
    selectorOf(pod, constraint),
    honorsAffinity(constraint) && [
      nodeSelector,
      affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution,
    ],
    honorsTaints(constraint) && tolerations,
  ];
}

function readConstraint(
  pod: Pod,
  constraint: TopologySpreadConstraint,
  keys: readonly string[],
  emptyMatchesAll: boolean,
): Omit<ReadConstraint, 'maxSkew' | 'minDomains'> {
  const { topologyKey } = constraint;
  const { namespace } = pod.metadata;
  const selector = labelSelectorMatcher(selectorOf(pod, constraint));
  const isMeant = ({ metadata }: Pod): boolean =>
    metadata.namespace === namespace &&
    !metadata.deletionTimestamp &&
    (emptyMatchesAll || !selector.empty) &&
    selector.matches(metadata.labels);
  const includes = inclusionOf(pod, constraint, keys);
  const counts = new SpreadCounts((info) => {
    if (!includes(info.node)) return undefined;
    return { domain: info.node.metadata.labels?.[topologyKey] ?? '', count: countPods(info, isMeant) };
  });
  return { topologyKey, selector, counts, isMeant, includes };
}

/** The selector, with the values that the pod itself has for `matchLabelKeys`. */
function selectorOf({ metadata }: Pod, { labelSelector, matchLabelKeys = [] }: TopologySpreadConstraint) {
  const own = matchLabelKeys.flatMap((key) => {
    const value = metadata.labels?.[key];
    return value === undefined ? [] : [{ key, operator: 'In', values: [value] }];
  });
  if (own.length === 0 || labelSelector === undefined) return labelSelector;
  const merged: LabelSelector = {
    ...labelSelector,
    matchExpressions: [...(labelSelector.matchExpressions ?? []), ...own],
  };
  return merged;
}

function inclusionOf(pod: Pod, constraint: TopologySpreadConstraint, keys: readonly string[]): (node: Node) => boolean {
  const fits = honorsAffinity(constraint) ? requiresOf(pod) : undefined;
  const tolerations = pod.spec.tolerations ?? [];
  const repels = (node: Node): boolean =>
    honorsTaints(constraint) &&
    (node.spec.taints ?? []).some((taint) => taint.effect !== 'PreferNoSchedule' && !tolerates(tolerations, taint));
  return (node) =>
    keys.every((key) => node.metadata.labels?.[key] !== undefined) &&
    (fits === undefined || fits(node)) &&
    !repels(node);
}
