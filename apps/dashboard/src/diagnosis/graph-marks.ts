import { type ClusterView, diagnose, idOf } from '@orrery/diagnosis';
import { nodeKey } from '../objects/relations/node-key.ts';
import { isPartOfWorkload } from '../objects/rows/relations-of.ts';

/** What the diagnosis says about an object that has a problem, or is the root cause of one. */
export interface GraphMark {
  /** Continues the object's name: `does not exist`. */
  readonly text: string;
  readonly sentence: string;
}

/** The keys are those of the graph's nodes. */
export type GraphMarks = Readonly<Record<string, GraphMark>>;

/** The graph draws fewer objects than this. */
const marksMax = 1000;

/** An empty `namespace` selects all namespaces. A workload's mark covers its pods. */
export function graphMarks(view: ClusterView, namespace: string): GraphMarks {
  const marks = new Map<string, GraphMark>();
  for (const object of view.all()) {
    const id = idOf(object);
    if (id.namespace === '' || (namespace !== '' && id.namespace !== namespace) || isPartOfWorkload(object)) continue;
    const { health, sentence, chain, cause } = diagnose(view, id);
    if (health !== 'problem') continue;
    marks.set(nodeKey(id), { text: (chain[0] ?? cause).text, sentence });
    // The pods of a failing workload come and go, and each new key would make the page request the graph again.
    const causeKey = cause.object && cause.object.kind !== 'Pod' && nodeKey(cause.object);
    if (causeKey && !marks.has(causeKey)) marks.set(causeKey, { text: cause.text, sentence });
    if (marks.size >= marksMax) break;
  }
  return Object.fromEntries(marks);
}
