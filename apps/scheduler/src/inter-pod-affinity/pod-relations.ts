import type { Node, Pod } from '@orrery/api/objects';
import { BoundedMap } from '@orrery/runtime';
import type { NodeInfo, PodInfo } from '../cluster-cache/node-info.ts';
import type { AffinityTerm, Namespaces } from './affinity-term.ts';
import { MeantPods } from './meant-pods.ts';
import { type TermAtWork, TermsAtWork } from './terms-at-work.ts';

/** Different terms of new pods for which it is known where the pods are that they mean. */
const meantPodsMax = 64;

/** Who wishes to be near whom, in the whole cluster. */
export class PodRelations {
  private readonly terms = new TermsAtWork();
  private readonly meant = new BoundedMap<string, MeantPods>(meantPodsMax);

  constructor(readonly namespaces: Namespaces) {}

  /** What running pods wish of the new one. */
  wishesAbout(pod: Pod, nodes: readonly NodeInfo[]): TermAtWork[] {
    this.terms.update(nodes);
    return this.terms.about(pod, this.namespaces);
  }

  /** Where the pods are that all of the terms mean. */
  meantBy(terms: readonly AffinityTerm[], nodes: readonly NodeInfo[]): MeantPods {
    const generation = terms.some(({ selectsNamespaces }) => selectsNamespaces) ? this.namespaces.generation : 0;
    const pods = this.meant.useOrCreate([generation, ...terms.map(({ id }) => id)].join(), () => {
      const isMeant = (pod: Pod): boolean => terms.every((term) => term.isMeant(pod, this.namespaces));
      return new MeantPods([...new Set(terms.map(({ topologyKey }) => topologyKey))], isMeant);
    });
    pods.update(nodes);
    return pods;
  }

  /** Counts the wishes of a pod as if it were there, or were not. To be undone before the next pod is considered. */
  assume(info: PodInfo, node: Node, count: 1 | -1): void {
    this.terms.assume(info, node, count);
  }

  working(term: AffinityTerm): TermAtWork | undefined {
    return this.terms.get(term);
  }
}
