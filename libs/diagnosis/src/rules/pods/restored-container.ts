import { parseTime } from '@orrery/runtime';
import { type Finding, note } from '../../engine/rule.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import type { Run } from './container-run.ts';
import type { PodContainer } from './pod-container.ts';

/** Nodes resume shortly before the operation ends, and a container may then wait for its image or for a sidecar. */
const startMsBefore = 30_000;
const startMsAfter = 300_000;

/** A note, if the running container is the one that a restore or a fork started in place of `lastRun`. */
export function restoredContainer(view: ClusterView, container: PodContainer, lastRun: Run): Finding | undefined {
  const { replacement } = view.observations;
  const startMs = parseTime(container.status.state?.running?.startedAt ?? '');
  // After a reboot the runtime still has a record of the run, and gives it an end.
  const isUnrecorded = lastRun.reason === 'ContainerStatusUnknown' && !lastRun.finishedAt;
  if (!replacement || !isUnrecorded || startMs === undefined) return undefined;
  const { kind, subject, endMs } = replacement;
  if (startMs < endMs - startMsBefore || startMs > endMs + startMsAfter) return undefined;
  const operation = `the ${kind}${subject && ` of ${subject}`}`;
  return note(
    'Restored',
    `has a new ${container.title} since ${operation}, which counts as a restart but is no failure`,
  );
}
