import { decodeObject, deepEqual, type Node } from '@orrery/api/objects';
import type { statev1 } from '@orrery/proto';
import { readObjectFacts } from '@orrery/registry-log';

type Stored = statev1.StoredObject;

/** What a restore means for one kubelet. */
export interface NodeChange {
  /** Of the pods that are written or deleted. */
  readonly podUids: Set<string>;
  readonly podKeys: Set<string>;
  /** A running kubelet cannot follow the change. */
  needsRestart: boolean;
}

export const nodePrefix = '/registry/core/nodes/_/';
const podPrefix = '/registry/core/pods/';

export function noChange(): NodeChange {
  return { podUids: new Set(), podKeys: new Set(), needsRestart: false };
}

/** By node name. `before` are the objects that are deleted or replaced, and `after` those that are written. */
export function nodeChanges(before: readonly Stored[], after: readonly Stored[]): Map<string, NodeChange> {
  const changes = new Map<string, NodeChange>();
  const changeOf = (node: string): NodeChange => {
    const change = changes.get(node) ?? noChange();
    if (node !== '') changes.set(node, change);
    return change;
  };
  const concerning = [...before, ...after].filter(({ key }) => key.startsWith(nodePrefix) || key.startsWith(podPrefix));
  for (const [key, versions] of Map.groupBy(concerning, ({ key }) => key)) {
    if (key.startsWith(nodePrefix)) {
      changeOf(key.slice(nodePrefix.length)).needsRestart ||= !differOnlyInReports(versions);
      continue;
    }
    const pods = versions.map(({ value }) => readObjectFacts(value, true));
    for (const { uid, nodeName } of pods) {
      const change = changeOf(nodeName);
      change.podUids.add(uid);
      change.podKeys.add(key);
      // No API request takes a pod off its node, so the registry log does not report that to the node.
      change.needsRestart ||= pods.some((other) => other.uid === uid && other.nodeName !== nodeName);
    }
  }
  return changes;
}

/** A kubelet writes its heartbeat and its images, and never reads them. */
function differOnlyInReports([one, other]: readonly Stored[]): boolean {
  return one !== undefined && other !== undefined && deepEqual(withoutReports(one), withoutReports(other));
}

function withoutReports({ value }: Stored): object {
  const { metadata, spec, status } = decodeObject<Node>(value);
  const conditions = status?.conditions?.map((condition) => ({ ...condition, lastHeartbeatTime: '' })) ?? [];
  return [{ ...metadata, managedFields: [] }, spec, { ...status, conditions, images: [] }];
}
