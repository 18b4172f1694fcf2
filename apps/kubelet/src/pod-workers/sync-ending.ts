import { runTask } from '@orrery/runtime';
import { gracePeriodSeconds, isTerminating } from '../pod-lifecycle/pod-shape.ts';
import { type RuntimePod, runningContainers } from '../pod-lifecycle/runtime-pod.ts';
import { deleteFromApi } from './pod-terminator.ts';
import { reportStatus } from './report-status.ts';
import type { WorkerState } from './worker-state.ts';

/** Winds up a pod that has ended, failed or been deleted. `markEnded` is called once nothing of it runs and its volumes are gone. */
export async function syncEnding(worker: WorkerState, markEnded: () => void): Promise<void> {
  worker.probes.keepOnlyReadiness();
  worker.starter.stop();
  const { pod } = worker;
  const { runtime: reader, statuses } = worker.context;
  let runtime = await runTask(worker.read());
  await runTask(worker.execution.update(pod, runningContainers(runtime)));
  const grace = Math.min(gracePeriodSeconds(pod), worker.failure?.graceSecondsMax ?? Number.POSITIVE_INFINITY);
  const before = runtime;
  if (!(await worker.terminator.killPod(pod, runtime, grace, worker.podIp(runtime)))) {
    reportStatus(worker, runtime, false);
    return;
  }
  worker.probes.stop();
  await worker.context.claimedDevices.unprepare(pod.metadata.uid);
  runtime = afterStop(runtime) ?? (await reader.read(pod.metadata.uid));
  await runTask(worker.messages.collect(pod, runtime));
  reportStatus(
    worker,
    {
      sandboxes: runtime.sandboxes,
      containers: runtime.containers.length > 0 ? runtime.containers : before.containers,
    },
    true,
  );
  await worker.context.volumes.tearDown(pod.metadata.uid);
  worker.volumes = undefined;
  worker.links.allocations.release(pod.metadata.uid);
  await worker.context.cgroups.ended(pod);
  const isLeaving = worker.isGone || isTerminating(pod);
  // An evicted pod gives back its disk too.
  if (isLeaving || worker.failure?.reason === 'Evicted') await worker.terminator.removeFromNode(pod, runtime);
  markEnded();
  if (!isLeaving) return;
  if (!worker.isGone) {
    await statuses.flushed(pod.metadata.uid);
    await deleteFromApi(worker.context.api, pod, worker.cause);
  }
  worker.stopped = true;
  worker.alarm.stop();
  reader.forget(pod.metadata.uid);
  worker.context.images.forget(pod.metadata.uid);
  worker.links.finished();
}

/** The pod once its sandboxes have been stopped; `undefined` where that may have changed a container. */
function afterStop({ sandboxes, containers }: RuntimePod): RuntimePod | undefined {
  if (containers.some(({ state }) => state !== 'exited')) return undefined;
  return { sandboxes: sandboxes.map((sandbox) => ({ ...sandbox, ready: false, ips: [] })), containers };
}
