import {
  type Affinity,
  type LabelMatcher,
  labelSelectorMatcher,
  type Pod,
  type PodAffinityTerm,
  type WeightedPodAffinityTerm,
} from '@orrery/api/objects';
import type { PodInfo } from '../cluster-cache/node-info.ts';

/** What is known of namespaces. */
export interface Namespaces {
  labelsOf(name: string): Readonly<Record<string, string>> | undefined;
  /** Another number after each change of any namespace. */
  readonly generation: number;
}

export type TermKind = 'requiredAffinity' | 'requiredAntiAffinity' | 'preferredAffinity' | 'preferredAntiAffinity';

/** A pod's wish to be near other pods, or far from them. */
export interface AffinityTerm {
  /** The same for terms that ask for the same; pods made from one template have such. */
  readonly id: string;
  readonly kind: TermKind;
  readonly topologyKey: string;
  /** Of preferred terms. */
  readonly weight: number;
  /** Whom it means depends on the labels of namespaces. */
  readonly selectsNamespaces: boolean;
  /** Whether the other pod is one of those that are meant. */
  isMeant(other: Pod, namespaces: Namespaces): boolean;
}

const read = new WeakMap<PodInfo, readonly AffinityTerm[]>();

/** All terms of a pod, read once. */
export function termsOf(info: PodInfo): readonly AffinityTerm[] {
  if (!info.hasPodAffinity) return [];
  return read.getOrInsertComputed(info, () => readTerms(info.pod));
}

export function readTerms(pod: Pod): readonly AffinityTerm[] {
  const { podAffinity, podAntiAffinity }: Affinity = pod.spec.affinity ?? {};
  const required = (kind: TermKind, terms: readonly PodAffinityTerm[] = []) =>
    terms.map((term) => readTerm(pod, kind, term, 0));
  const preferred = (kind: TermKind, terms: readonly WeightedPodAffinityTerm[] = []) =>
    terms.map(({ podAffinityTerm, weight }) => readTerm(pod, kind, podAffinityTerm, weight));
  return [
    ...required('requiredAffinity', podAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
    ...required('requiredAntiAffinity', podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
    ...preferred('preferredAffinity', podAffinity?.preferredDuringSchedulingIgnoredDuringExecution),
    ...preferred('preferredAntiAffinity', podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution),
  ];
}

/** `matchLabelKeys` and `mismatchLabelKeys` stand in the selector already: the API server puts them there when the pod is created. */
function readTerm({ metadata }: Pod, kind: TermKind, term: PodAffinityTerm, weight: number): AffinityTerm {
  const { topologyKey, labelSelector, namespaceSelector, namespaces = [] } = term;
  const isAtHome = namespaces.length === 0 && namespaceSelector === undefined;
  const names = isAtHome ? [metadata.namespace ?? ''] : namespaces;
  let pods: LabelMatcher | undefined;
  let elsewhere: LabelMatcher | undefined;
  return {
    id: JSON.stringify([kind, topologyKey, weight, names, namespaceSelector, labelSelector]),
    kind,
    topologyKey,
    weight,
    selectsNamespaces: namespaceSelector !== undefined,
    isMeant(other, known) {
      const namespace = other.metadata.namespace ?? '';
      pods ??= labelSelectorMatcher(labelSelector);
      if (!pods.matches(other.metadata.labels)) return false;
      if (names.includes(namespace)) return true;
      if (namespaceSelector === undefined) return false;
      elsewhere ??= labelSelectorMatcher(namespaceSelector);
      return elsewhere.matches(known.labelsOf(namespace));
    },
  };
}
