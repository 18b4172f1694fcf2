import { Node, type Pod } from '@orrery/api/objects';
import { missingObject, stoppedService } from '../../engine/causes.ts';
import { disabledService } from '../../engine/faults.ts';
import { type Finding, healthy, note, problem, progressing, ruleFor } from '../../engine/rule.ts';
import { conditionEvidence, conditionOf } from '../../engine/status.ts';
import type { Statement } from '../../model/diagnosis.ts';
import { objectId } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { heartbeatBlockers } from '../extension/failed-calls.ts';
import { graceMs } from '../relations/grace-period.ts';

/** The kubelet's and node-problem-detector's. Other conditions may be good when they are true. */
const badConditions = /(Pressure|Unavailable|Problem|Unhealthy|Deadlock)$|^(Frequent|Corrupt|Read[oO]nly)/;

const finds = {
  problems: [
    'not being ready',
    'a stopped kubelet',
    'a webhook that blocks its heartbeats',
    "pressure, and node-problem-detector's conditions",
  ],
  notes: ['a cordon'],
};

export const nodeRule = ruleFor(Node, finds, (node, view) => {
  const isNew = view.ageMs(node.metadata.creationTimestamp) < graceMs.join;
  const cordon = node.spec?.unschedulable ? [note('Cordoned', 'is cordoned, so it gets no new pods')] : [];
  if (!isNodeReady(node)) return [unreadyNode(view, node, isNew), ...cordon];
  const cause = stoppedService(view, `kubelet-${node.metadata.name}`);
  if (cause) return problem('NodeNotReady', 'no longer reports its status', { cause });
  const conditions = (node.status.conditions ?? [])
    .filter(({ type, status }) => status === 'True' && badConditions.test(type))
    .map(({ type, message }) =>
      (isNew && type === 'NetworkUnavailable' ? progressing : problem)(
        type,
        `has ${type}${message ? `: ${message}` : ''}`,
      ),
    );
  return [...conditions, healthy('Ready', 'is ready'), ...cordon];
});

export function isNodeReady(node: Node): boolean {
  return conditionOf(node, 'Ready')?.status === 'True';
}

/** The stopped service or fault that keeps a node from running pods. */
export function disabledNode(view: ClusterView, name: string): Statement | undefined {
  return disabledService(view, `kubelet-${name}`) ?? disabledService(view, `container-runtime-${name}`);
}

/** Of a pod whose node is gone or does not work. Its status is then outdated, and explains nothing. */
export function lostNode(view: ClusterView, { spec: { nodeName } }: Pod, symptom: string): Finding | undefined {
  if (!nodeName) return undefined;
  const id = objectId(Node, '', nodeName);
  const cause = missingObject(view, id) ?? stoppedService(view, `kubelet-${nodeName}`);
  const node = view.get(Node, '', nodeName);
  if (cause)
    return problem('NodeLost', symptom, { cause, dependsOn: [id], fields: node ? undefined : ['spec.nodeName'] });
  if (!node || isNodeReady(node)) return undefined;
  return progressing('NodeNotReady', symptom, { dependsOn: [id] });
}

function unreadyNode(view: ClusterView, node: Node, isNew: boolean): Finding {
  const ready = conditionOf(node, 'Ready');
  const cause = disabledNode(view, node.metadata.name);
  const details = { cause, evidence: conditionEvidence(ready) };
  if (cause) return problem('NodeNotReady', 'is not ready', details);
  if (ready?.status === 'Unknown' && ready.reason !== 'NodeStatusNeverUpdated') {
    return problem('NodeNotReady', 'is not ready: its kubelet has stopped reporting', {
      ...details,
      dependsOn: heartbeatBlockers(view, node.metadata.name),
      symptom: 'is not ready',
    });
  }
  const why = ready?.status === 'False' ? (ready.message ?? ready.reason) : 'no kubelet has reported for it';
  return (isNew && !view.isImported ? progressing : problem)('NodeNotReady', `is not ready${why ? `: ${why}` : ''}`, {
    ...details,
    isSymptom: !why,
  });
}
