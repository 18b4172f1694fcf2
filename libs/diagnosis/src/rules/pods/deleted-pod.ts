import { Pod } from '@orrery/api/objects';
import { type DescribedRule, problem } from '../../engine/rule.ts';
import { conditionOf, eventEvidence } from '../../engine/status.ts';
import type { Statement } from '../../model/diagnosis.ts';
import { idOf, idText } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { deathOf } from './container-exit.ts';
import { containersOf } from './pod-container.ts';
import { restoredContainer } from './restored-container.ts';

const removals = new Map([
  ['Preempted', 'was preempted'],
  ['Evicted', 'was evicted'],
  ['TaintManagerEviction', 'was evicted for a NoExecute taint of its node'],
]);

/** A pod's Events outlive it. */
export const deletedPodRule: DescribedRule = {
  finds: { notes: ['the preemption or eviction that removed it, if it is gone'] },
  kind: Pod,
  check: () => undefined,
  checkMissing(id, view) {
    const events = view.eventsAbout(id);
    const event = events.find(({ reason, uid }) => removals.has(reason) && (uid === '' || uid === events[0]?.uid));
    const isOfEarlierPod = events.some(({ reason, timeMs }) => reason === 'Scheduled' && timeMs > (event?.timeMs ?? 0));
    if (!event || isOfEarlierPod || event.message.startsWith('Cancelling')) return undefined;
    const preemptor = view.list(Pod).find(({ metadata }) => event.message.includes(`by pod ${metadata.uid}`));
    const detail = preemptor
      ? ` by ${idText(idOf(preemptor), id.namespace)}, which has priority ${preemptor.spec?.priority}`
      : `: ${event.message}`;
    return problem(event.reason, `is gone: it ${removals.get(event.reason)}${detail}`, {
      evidence: eventEvidence(event),
    });
  },
};

/** What the last recorded status of a deleted pod shows. */
export function lastFailureOf(view: ClusterView, pod: Pod): Statement | undefined {
  const said = (reason: string, text: string) => ({ reason, text: `its last pod, since deleted, ${text}` });
  const scheduled = conditionOf(pod, 'PodScheduled');
  if (scheduled?.status === 'False') return said('Unschedulable', `could not be scheduled: ${scheduled.message}`);
  for (const container of containersOf(pod)) {
    const { state, lastState } = container.status;
    const run = state?.terminated ?? lastState?.terminated;
    const hasFailed = run && run.exitCode !== 0 && !restoredContainer(view, container, run);
    const death = hasFailed && container.role !== 'sidecar' ? deathOf(view, container, run) : undefined;
    if (death) return said(death.reason, `failed: ${death.text}`);
    const { reason = '', message } = state?.waiting ?? {};
    if (message) return said(reason, `could not start ${container.title}: ${message}`);
  }
  return undefined;
}
