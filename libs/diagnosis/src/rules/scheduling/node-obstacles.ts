import {
  claimsOfPod,
  matchesAnyTerm,
  type Node,
  PersistentVolume,
  PersistentVolumeClaim,
  type Pod,
} from '@orrery/api/objects';
import type { Statement } from '../../model/diagnosis.ts';
import { idOf, type ObjectId } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { type Hint, placementHints, requestHints } from './hints.ts';
import { intoleranceText, selectedNodes, termsText, untoleratedTaints } from './node-selection.ts';
import { hostPortHints } from './rival-pods.ts';

/** What the scheduler's message leaves out: it counts nodes, but names no request, label or taint. */
interface NodeObstacles {
  readonly hints: readonly string[];
  readonly neverFits?: boolean;
  /** The nodes that the pod could use, if all of them are unhealthy. */
  readonly nodes: readonly ObjectId[];
  readonly cause?: Statement | undefined;
  readonly fields: readonly string[];
}

const healthTaints = /^node\.kubernetes\.io\/(not-ready|unreachable|network-unavailable|\w+-pressure)$/;
const nodesMax = 3;

const newCache = () => new Map<string, NodeObstacles>();

/** Replicas share the result, so that the nodes are scanned once for all of them. */
export function nodeObstacles(view: ClusterView, pod: Pod, message: string): NodeObstacles {
  const volumes = pinnedVolumes(view, pod);
  const {
    nodeSelector,
    affinity,
    tolerations,
    topologySpreadConstraints,
    containers,
    initContainers = [],
    resources,
  } = pod.spec;
  const demands = [...initContainers, ...containers].map((one) => [one.name, one.resources, one.ports]);
  const key = JSON.stringify([
    message,
    nodeSelector,
    affinity,
    tolerations,
    topologySpreadConstraints,
    demands,
    resources,
    volumes.map(({ name }) => name),
  ]);
  return view.memo(newCache).getOrInsertComputed(key, () => obstaclesOf(view, pod, message, volumes));
}

function obstaclesOf(
  view: ClusterView,
  pod: Pod,
  message: string,
  volumes: ReturnType<typeof pinnedVolumes>,
): NodeObstacles {
  const { nodes: selected, mismatch } = selectedNodes(view, pod.spec);
  if (mismatch) return { hints: [mismatch], nodes: [], fields: ['spec.nodeSelector', 'spec.affinity'] };
  const usable = selected.filter((node) => volumes.every((volume) => matchesAnyTerm(volume.terms, node)));
  const taintsOf = (node: Node) => untoleratedTaints(pod.spec, node);
  // A node with a taint of its own, such as a control plane's, was never meant for this pod.
  const meant = usable.filter((node) => taintsOf(node).every(({ key }) => key.startsWith('node.kubernetes.io/')));
  const areAll = (test: (node: Node) => unknown) => meant.length > 0 && meant.every(test);
  if (message.includes('were unschedulable') && areAll((node) => node.spec?.unschedulable)) {
    return { hints: [], nodes: [], fields: [], cause: cordonOf(meant, volumes[0]?.name) };
  }
  const areUnhealthy =
    message.includes('taint') && areAll((node) => taintsOf(node).some(({ key }) => healthTaints.test(key)));
  const taints = message.includes('taint(s)') ? usable.flatMap(taintsOf) : [];
  const hints: Hint[] = [
    ...requestHints(pod, message, meant),
    ...placementHints(pod, message),
    ...(message.includes('free ports') ? hostPortHints(view, pod) : []).map((text) => ({ text, fields: [] })),
    ...(taints.length > 0 ? [{ text: intoleranceText(taints), fields: ['spec.tolerations'] }] : []),
    ...(/volume('s)? node affinity/i.test(message) ? volumes : []).map((volume) => ({
      text: `PersistentVolume ${volume.name} needs a node with ${termsText(volume.terms)}`,
      fields: ['spec.volumes'],
    })),
  ];
  const nodes = areUnhealthy ? meant.slice(0, nodesMax).map(idOf) : [];
  return {
    hints: hints.map(({ text }) => text),
    nodes,
    neverFits: hints.some(({ neverFits }) => neverFits),
    fields: hints.flatMap(({ fields }) => fields),
  };
}

function cordonOf(nodes: readonly Node[], volume: string | undefined): Statement {
  const others =
    nodes.length > 1
      ? 'so are all other nodes that the pod can use'
      : volume
        ? `PersistentVolume ${volume} is only there`
        : 'the pod can use no other node';
  return {
    object: idOf(nodes[0] as Node),
    reason: 'Cordoned',
    text: `is cordoned, and ${others}`,
    fields: ['spec.unschedulable'],
  };
}

function pinnedVolumes(view: ClusterView, pod: Pod) {
  return claimsOfPod(pod).flatMap((claim) => {
    const name = view.get(PersistentVolumeClaim, claim.namespace, claim.name)?.spec?.volumeName ?? '';
    const terms = view.get(PersistentVolume, '', name)?.spec?.nodeAffinity?.required?.nodeSelectorTerms;
    return terms ? [{ name, terms }] : [];
  });
}
