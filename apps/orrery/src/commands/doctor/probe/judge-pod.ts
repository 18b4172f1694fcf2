import type { Event, Pod } from '@orrery/api/objects';
import type { ContainerStep } from './probe-objects.ts';

export type PodStep = 'claim' | 'network' | ContainerStep;

/** `detail` of a waiting step is what a timeout would report. */
export type Verdict = { readonly state: 'passed' } | { readonly state: 'waiting' | 'failed'; readonly detail: string };

/** Reasons of a waiting container that the kubelet's retries do not heal. */
const lastingReasons = ['CreateContainerError', 'CreateContainerConfigError', 'RunContainerError'];

/** How far the probe's pod is with a step. `warnings` are its Warning Events, the oldest first. */
export function judgePod(step: PodStep, pod: Pod, warnings: readonly Event[]): Verdict {
  const waiting = (otherwise: string): Verdict => ({ state: 'waiting', detail: warnings.at(-1)?.message ?? otherwise });
  if (step === 'claim') return pod.spec.nodeName ? { state: 'passed' } : waiting('the pod is not scheduled');
  if (step === 'network') {
    if (pod.status.podIP) return { state: 'passed' };
    const failure = warnings.find(({ reason }) => reason === 'FailedCreatePodSandBox');
    return failure ? { state: 'failed', detail: failure.message ?? '' } : waiting('the pod has no IP');
  }
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status;
  const state = [...initContainerStatuses, ...containerStatuses].find(({ name }) => name === step)?.state;
  if (state?.terminated) {
    const { exitCode, message } = state.terminated;
    if (exitCode === 0) return { state: 'passed' };
    return { state: 'failed', detail: message?.trim() || `the container exited with ${exitCode}` };
  }
  if (state?.running) return { state: 'waiting', detail: 'the container gets no response' };
  const { reason = '', message = reason } = state?.waiting ?? {};
  if (lastingReasons.includes(reason)) return { state: 'failed', detail: message };
  if (pod.status.phase === 'Failed') return { state: 'failed', detail: pod.status.message ?? 'the pod has failed' };
  return waiting('the container has not started');
}
