import { isNotFound, keyOf, Pod } from '@orrery/api/objects';
import type { ApiClient, EventRecorder, Lister } from '@orrery/client';
import type { Clock, Logger } from '@orrery/runtime';
import { schedulingFor } from '../framework/scheduling-cause.ts';
import { failurePatch, nominationOf, type SchedulingFailure } from './pod-status-patch.ts';

/** Characters of an event's message. */
const messageMax = 1024;

export interface ReportParts {
  readonly api: ApiClient;
  readonly pods: Lister<Pod>;
  /** By scheduler name. */
  readonly events: (schedulerName: string) => EventRecorder;
  readonly clock: Clock;
  readonly logger: Logger;
  /** A request can fail long after the term has ended, when the pod is the next leader's. */
  readonly isLeading: () => boolean;
}

/** Tells users what becomes of a pod: by events, and in its status. Never fails: a report is lost rather than work. */
export class PodReports {
  constructor(private readonly parts: ReportParts) {}

  scheduled(pod: Pod, node: string): void {
    const { name, namespace } = pod.metadata;
    this.eventsOf(pod).event(pod, 'Normal', 'Scheduled', `Successfully assigned ${namespace}/${name} to ${node}`);
  }

  async failed(pod: Pod, failure: SchedulingFailure): Promise<void> {
    const { message } = failure;
    const shortened = message.length <= messageMax ? message : `${message.slice(0, messageMax - 4)} ...`;
    this.eventsOf(pod).event(pod, 'Warning', 'FailedScheduling', shortened);
    const known = this.parts.pods.get(keyOf(pod));
    const newest = known?.metadata.uid === pod.metadata.uid ? known : pod;
    const patch = failurePatch(newest, failure, this.parts.clock.now());
    if (patch) await this.patchStatus(pod, patch);
  }

  /** Where the pod will run soon; `''`: it is not known any more. */
  expected(pod: Pod, node: string): Promise<void> {
    return this.patchStatus(pod, { status: nominationOf(node) });
  }

  private async patchStatus(pod: Pod, body: object): Promise<void> {
    const { api, logger, isLeading } = this.parts;
    if (!isLeading()) return;
    try {
      await schedulingFor(api, pod).patch(Pod, keyOf(pod), { type: 'strategic', body }, { subresource: 'status' });
    } catch (error) {
      if (!isNotFound(error)) logger.warn('status not written', { pod: pod.metadata.name, error });
    }
  }

  private eventsOf({ spec }: Pod): EventRecorder {
    return this.parts.events(spec.schedulerName ?? 'default-scheduler');
  }
}
