import { isTerminalPhase } from '../pod-lifecycle/pod-shape.ts';
import { podStatus } from '../pod-lifecycle/pod-status.ts';
import type { RuntimePod } from '../pod-lifecycle/runtime-pod.ts';
import type { WorkerState } from './worker-state.ts';

/** Hands the pod's status to the status writer. `ended`: the pod has been wound up. */
export function reportStatus(worker: WorkerState, runtime: RuntimePod, ended: boolean): void {
  if (worker.isGone) return;
  const { runtimeName, nodeIp, nodeIpv6, state, host, statuses } = worker.context;
  const status = podStatus({
    pod: worker.knownPod(),
    runtime,
    now: host.clock.now(),
    verdicts: (id) => worker.probes.verdicts(id),
    waiting: worker.starts.waiting,
    terminationMessages: worker.messages.byContainer,
    runtimeName,
    nodeIp,
    nodeIpv6,
    deviceHealth: (name) => [
      ...worker.context.hardware.deviceHealth(worker.pod.metadata.uid, name),
      ...worker.context.claimedDevices.deviceHealth(worker.pod, name),
    ],
    hasRecursiveReadOnly: state.hasRecursiveReadOnly,
    reportsStopSignal: worker.context.release.has('ContainerStopSignals'),
    resize: { pending: worker.pendingResize, progress: worker.resizer.progress },
    ended,
    failure: worker.failure,
  });
  worker.execution.reported(status);
  worker.isOver = isTerminalPhase(status.phase);
  if (worker.firstSeenAt !== undefined && status.phase !== 'Pending' && !ended) {
    worker.context.durations.podStart.since(worker.firstSeenAt);
    worker.firstSeenAt = undefined;
  }
  // Others take the end of a pod as the sign that its devices are free: it is told when the pod has been wound up.
  if (worker.isOver && !ended && worker.context.claimedDevices.holders().includes(worker.pod.metadata.uid)) return;
  if (worker.isOver) worker.links.allocations.release(worker.pod.metadata.uid);
  worker.context.counters.statusChanged(statuses.current(worker.pod.metadata.uid) ?? worker.pod.status, status);
  statuses.set(worker.pod, status, worker.cause);
}
