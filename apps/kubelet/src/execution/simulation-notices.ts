import type { Container, Pod } from '@orrery/api/objects';
import { simulatedMessage, simulatedReason } from '@orrery/api/simulation';
import type { PodEvents } from '../events/pod-events.ts';

/** Past this, a workload may be reported again. */
const workloadsMax = 1_000;

/** Says that a container's image did not run. One Event for each workload and node keeps large clusters cheap. */
export class SimulationNotices {
  private readonly reported = new Set<string>();

  report(events: PodEvents, pod: Pod, { name, image = '' }: Container): void {
    const { uid } = pod.metadata.ownerReferences?.find(({ controller }) => controller) ?? pod.metadata;
    const key = `${uid} ${image}`;
    if (this.reported.has(key)) return;
    if (this.reported.size >= workloadsMax) this.reported.clear();
    this.reported.add(key);
    events.containerEvent(pod, name, 'Normal', simulatedReason, simulatedMessage(image));
  }
}
