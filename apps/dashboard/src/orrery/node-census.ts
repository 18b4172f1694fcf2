import { isReady, type Node, type Pod } from '@orrery/api/objects';
import { byName } from '../names/by-name.ts';
import type { BeltView, NodeView, PictureQuery, PodCounts, Totals } from './picture.ts';

/** More nodes than these are folded into the belt. */
const nodesDrawnMax = 10;
const nodesListedMax = 50;

type Counts = { -readonly [State in keyof PodCounts]: number };
type CountedNode = Omit<NodeView, 'instances'>;

export interface Census {
  /** By name. */
  readonly nodes: readonly CountedNode[];
  readonly totals: Totals;
}

/** Counts the pods of each node by their state. */
export function takeCensus(nodes: readonly Node[], pods: Iterable<Pod>): Census {
  const all = noPods();
  const ofNodes = new Map(nodes.map(({ metadata }) => [metadata.name, noPods()]));
  let unscheduled = 0;
  for (const pod of pods) {
    const state = stateOf(pod);
    const ofNode = ofNodes.get(pod.spec.nodeName ?? '');
    all[state] += 1;
    if (ofNode) ofNode[state] += 1;
    if (!pod.spec.nodeName) unscheduled += 1;
  }
  const counted = nodes.map(({ metadata: { name }, spec, status }) => ({
    name,
    ready: isReady({ status }),
    cordoned: spec?.unschedulable === true,
    pods: ofNodes.get(name) ?? noPods(),
  }));
  const nodesReady = counted.filter(({ ready }) => ready).length;
  return {
    nodes: counted.sort((one, other) => byName(one.name, other.name)),
    totals: { nodes: nodes.length, nodesReady, pods: all, unscheduled },
  };
}

/** Draws the chosen node, then those that are not ready, then the first ones. */
export function foldNodes(
  { nodes }: Census,
  { node, search = '' }: PictureQuery,
): { drawn: readonly CountedNode[]; belt: BeltView | undefined } {
  if (nodes.length <= nodesDrawnMax) return { drawn: nodes, belt: undefined };
  const rankOf = ({ name, ready }: CountedNode): number => (name === node ? 0 : ready ? 2 : 1);
  const chosen = new Set(nodes.toSorted((one, other) => rankOf(one) - rankOf(other)).slice(0, nodesDrawnMax - 1));
  const folded = nodes.filter((one) => !chosen.has(one));
  const listed = folded.filter(({ name }) => name.includes(search)).sort((one, other) => rankOf(one) - rankOf(other));
  return {
    drawn: nodes.filter((one) => chosen.has(one)),
    belt: {
      count: folded.length,
      notReady: folded.filter(({ ready }) => !ready).length,
      listed: listed.slice(0, nodesListedMax),
    },
  };
}

function noPods(): Counts {
  return { running: 0, pending: 0, failing: 0, completed: 0 };
}

function stateOf({ status }: Pod): keyof PodCounts {
  if (status?.phase === 'Succeeded') return 'completed';
  if (status?.phase === 'Failed') return 'failing';
  if (isReady({ status })) return 'running';
  const isFailing = status?.containerStatuses?.some(({ state }) => /BackOff|Err/.test(state?.waiting?.reason ?? ''));
  return isFailing ? 'failing' : 'pending';
}
