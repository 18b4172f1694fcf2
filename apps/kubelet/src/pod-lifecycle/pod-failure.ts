import type { Pod } from '@orrery/api/objects';

/** Why the kubelet ends a pod by itself. */
export interface PodFailure {
  readonly reason: string;
  readonly message: string;
  /** The most that its containers get to stop. Default: the pod's grace period. */
  readonly graceSecondsMax?: number;
  /** The node is the cause, not the pod: it gets the condition `DisruptionTarget`. */
  readonly isDisruption?: boolean;
}

/** The node does not take a pod. */
export function rejection(reason: string, message: string): PodFailure {
  return { reason, message: `Pod was rejected: ${message}` };
}

/** The ending that an earlier kubelet has begun. */
export function adoptedFailure({ status: { reason = '', message = '' } }: Pod): PodFailure | undefined {
  return ['Evicted', 'Preempting', 'Terminated'].includes(reason) ? { reason, message } : undefined;
}
