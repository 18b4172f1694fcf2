import type { Pod } from '@orrery/api/objects';
import { simulationAnnotations, simulationUpdateKey } from '@orrery/api/simulation';
import { type Cri, isCriNotFound } from '@orrery/cri';
import { awaited, type Task } from '@orrery/runtime';
import type { RuntimeContainer } from '../pod-lifecycle/runtime-pod.ts';

const none = '{}';

/** Sends a simulated runtime the simulation annotations of one pod when they change, so that rules take effect on running containers. */
export class SimulationUpdates {
  /** What all running containers have. They get the pod's annotations at their creation. */
  private sent: string | undefined;

  constructor(private readonly cri: Pick<Cri, 'updateContainerResources'>) {}

  *send(pod: Pod, running: readonly RuntimeContainer[]): Task<void> {
    const current = pod.metadata.annotations ? JSON.stringify(simulationAnnotations(pod.metadata.annotations)) : none;
    if (current === this.sent) return;
    const annotations = { [simulationUpdateKey]: current };
    for (const { id: containerId } of running) {
      try {
        yield* awaited(
          this.cri.updateContainerResources({ containerId, linux: undefined, windows: undefined, annotations }),
        );
      } catch (error) {
        if (!isCriNotFound(error)) throw error;
      }
    }
    this.sent = current;
  }
}
