import type { DaemonSet, ReplicaSet, StatefulSet } from '@orrery/api/objects';
import { type Clock, type Milliseconds, nextBackoffDelay } from '@orrery/runtime';

const firstPause: Milliseconds = 1000;
const longestPause: Milliseconds = 900_000;

interface Failure {
  readonly at: Milliseconds;
  readonly pause: Milliseconds;
}

/** When failed pods are replaced by others for the same place: a kubelet that refuses them refuses the next one as well, and would be asked without end. */
export class FailedPods {
  private readonly failures = new Map<string, Failure>();

  constructor(private readonly clock: Clock) {}

  /**
   * 0 where the pod may be replaced now, which counts as done; the next pause is then twice as long.
   * @param place that the owner keeps a pod for: a node, or a pod's lasting name.
   */
  pauseFor({ metadata, status }: DaemonSet | ReplicaSet | StatefulSet, place: string): Milliseconds {
    const now = this.clock.monotonic();
    const key = `${metadata.uid}/${status.observedGeneration}/${place}`;
    const last = this.failures.get(key);
    if (last !== undefined && now < last.at + last.pause) return last.at + last.pause - now;
    const isRecent = last !== undefined && now < last.at + 2 * longestPause;
    this.failures.set(key, { at: now, pause: isRecent ? nextBackoffDelay(last.pause, longestPause) : firstPause });
    return 0;
  }

  /** Without it, what has failed long ago would be kept for ever. */
  forgetOld(): void {
    const now = this.clock.monotonic();
    for (const [key, { at }] of this.failures) {
      if (now >= at + 2 * longestPause) this.failures.delete(key);
    }
  }
}
