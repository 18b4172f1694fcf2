import { isConflict, isNotFound, Pod, sidecarsOf } from '@orrery/api/objects';
import { type ApiClient, withCause } from '@orrery/client';
import { isCriNotFound } from '@orrery/cri';
import { awaited, SmallMap, type Task } from '@orrery/runtime';
import { findContainer } from '../pod-lifecycle/pod-shape.ts';
import {
  type RuntimeContainer,
  type RuntimePod,
  type RuntimeSandbox,
  runningContainers,
} from '../pod-lifecycle/runtime-pod.ts';
import { containerLogPath, podLogFolder } from '../volumes/pod-folders.ts';
import type { ContainerKiller } from './container-killer.ts';
import type { NodeContext } from './node-context.ts';
import { podCause } from './pod-cause.ts';

/** Ended runs of a container that are kept for `kubectl logs --previous`. */
const endedRunsKept = 1;

/** Takes a pod off the node, step by step; every step may be repeated. */
export class PodTerminator {
  /** Sandboxes that this kubelet has stopped, until they are removed. */
  private readonly stopped = new SmallMap<string, true>();

  constructor(
    private readonly context: NodeContext,
    private readonly killer: ContainerKiller,
  ) {}

  /** True when nothing of the pod runs any more; otherwise the next containers are being stopped and the worker is woken after that. */
  async killPod(pod: Pod, runtime: RuntimePod, gracePeriodSeconds: number, podIp: string): Promise<boolean> {
    const running = runningContainers(runtime);
    const next = nextToStop(pod, running);
    for (const container of running) {
      const spec = findContainer(pod, container.name);
      const order = {
        pod,
        spec,
        container,
        podIp,
        gracePeriodSeconds,
        message: `Stopping container ${container.name}`,
      };
      if (next.includes(container)) this.killer.kill(order);
      else this.killer.announce(order);
    }
    if (running.length > 0) return false;
    for (const sandbox of runtime.sandboxes) await this.stopSandbox(sandbox);
    return true;
  }

  /** Containers, sandboxes, logs and the cgroup; the pod has been stopped. */
  async removeFromNode(pod: Pod, runtime: RuntimePod): Promise<void> {
    const { cri, podLogs } = this.context;
    for (const { id } of runtime.containers) await ignoreMissing(cri.removeContainer({ containerId: id }));
    for (const sandbox of runtime.sandboxes) await this.removeSandbox(sandbox);
    const { name, namespace = '', uid } = pod.metadata;
    // A cgroup that something else still uses must not keep the pod from going.
    await this.context.cgroups
      .remove(pod)
      .catch((error: unknown) => this.context.host.logger.warn('cgroup not removed', { pod: name, error }));
    await this.context.logLinks.keepOnly(uid, []);
    await podLogs.remove(podLogFolder(namespace, name, uid));
  }

  /** Removes what restarts have left behind. */
  *collectGarbage(pod: Pod, runtime: RuntimePod): Task<void> {
    const { cri, podLogs } = this.context;
    const { name: podName, namespace = '', uid } = pod.metadata;
    const kept = new Set(runtime.containers.map(({ id }) => id));
    for (const [name, runs] of Map.groupBy(runtime.containers, (container) => container.name)) {
      for (const old of runs.slice(1 + endedRunsKept)) {
        if (old.state === 'running') continue;
        yield* awaited(ignoreMissing(cri.removeContainer({ containerId: old.id })));
        kept.delete(old.id);
        const folder = podLogFolder(namespace, podName, uid);
        const logs = (yield* awaited(podLogs.list(`${folder}/${name}`))).map((file) => `${name}/${file}`);
        // Rotated logs begin with the log's name.
        for (const log of logs)
          if (log.startsWith(containerLogPath(name, old.restartCount)))
            yield* awaited(podLogs.remove(`${folder}/${log}`));
      }
    }
    yield* awaited(this.context.logLinks.keepOnly(uid, [...kept]));
    for (const sandbox of runtime.sandboxes.slice(1)) {
      const inUse = runtime.containers.some((container) => container.sandboxId === sandbox.id);
      if (!sandbox.ready && !inUse) yield* awaited(this.removeSandbox(sandbox));
    }
  }

  /** Also one that has died: it keeps its IP address and host ports until it is stopped. */
  private async stopSandbox({ id, ready }: RuntimeSandbox): Promise<void> {
    if (!ready && this.stopped.has(id)) return;
    await ignoreMissing(this.context.cri.stopPodSandbox({ podSandboxId: id }));
    this.stopped.set(id, true);
  }

  private async removeSandbox(sandbox: RuntimeSandbox): Promise<void> {
    if (!this.stopped.has(sandbox.id)) await this.stopSandbox(sandbox);
    await ignoreMissing(this.context.cri.removePodSandbox({ podSandboxId: sandbox.id }));
    this.stopped.delete(sandbox.id);
  }
}

/** The object has served its purpose: removes it for good, unless it is another one by now. */
export async function deleteFromApi(api: ApiClient, pod: Pod, cause = podCause(pod)): Promise<void> {
  const { name, namespace = '', uid } = pod.metadata;
  try {
    await withCause(api, cause).delete(Pod, { namespace, name }, { gracePeriodSeconds: 0, preconditions: { uid } });
  } catch (error) {
    if (!isNotFound(error) && !isConflict(error)) throw error;
  }
}

/** All but sidecars at once; sidecars after them, one by one, the last first. */
export function nextToStop(pod: Pod, running: readonly RuntimeContainer[]): RuntimeContainer[] {
  const sidecars = sidecarsOf(pod.spec).map(({ name }) => name);
  const others = running.filter(({ name }) => !sidecars.includes(name));
  if (others.length > 0) return others;
  for (const name of sidecars.reverse()) {
    const found = running.filter((container) => container.name === name);
    if (found.length > 0) return found;
  }
  return [];
}

async function ignoreMissing(work: Promise<unknown>): Promise<void> {
  try {
    await work;
  } catch (error) {
    if (!isCriNotFound(error)) throw error;
  }
}
