import { type LabelMatcher, type LabelSelector, labelSelectorMatcher, Pod } from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';

const labelIndex = 'labels';

/** Finds the pods that a selector chooses: looks at those with one of its labels only. Make it before the informers start. */
export class SelectedPods {
  private readonly pods: Lister<Pod>;

  constructor(informers: Informers) {
    this.pods = informers.for(Pod, { indexes: { [labelIndex]: labelsOfPod } }).lister;
  }

  /** An empty selector chooses all pods of the namespace, none chooses nothing. */
  of(namespace: string, selector: LabelSelector | undefined): Pod[] {
    return this.matching(namespace, labelSelectorMatcher(selector));
  }

  /** The pods of the namespace whose labels match. */
  matching(namespace: string, matcher: LabelMatcher): Pod[] {
    const label = matcher.requirements.find(({ operator }) => operator === '=');
    const candidates =
      label === undefined
        ? this.pods.list(namespace)
        : this.pods.byIndex(labelIndex, labelId(namespace, label.key, label.values[0] ?? ''));
    return candidates.filter((pod) => matcher.matches(pod.metadata.labels));
  }
}

function labelsOfPod({ metadata: { namespace = '', labels = {} } }: Pod): string[] {
  return Object.entries(labels).map(([name, value]) => labelId(namespace, name, value));
}

/** Neither namespaces nor names of labels have a `=`. */
export function labelId(namespace: string, name: string, value: string): string {
  return `${namespace}/${name}=${value}`;
}
