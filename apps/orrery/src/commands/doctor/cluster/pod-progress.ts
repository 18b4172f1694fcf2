import type { Event, Pod } from '@orrery/api/objects';

/** Reasons of a waiting container that the kubelet's retries do not heal. */
const lastingReasons = ['ErrImageNeverPull', 'CreateContainerError', 'CreateContainerConfigError', 'RunContainerError'];

const stateOf = (pod: Pod | undefined) => pod?.status.containerStatuses?.[0]?.state;

export function isServing(pod: Pod | undefined): boolean {
  return stateOf(pod)?.running !== undefined && Boolean(pod?.status.podIP);
}

/** Whether waiting for the pod is of no further use. */
export function hasEnded(pod: Pod | undefined): boolean {
  const { terminated, waiting } = stateOf(pod) ?? {};
  if (!pod || terminated || pod.status.phase === 'Failed') return true;
  return lastingReasons.includes(waiting?.reason ?? '');
}

/** The termination message of a client that has run to its end. */
export function reportOf(pod: Pod | undefined): string | undefined {
  const { exitCode, message = '' } = stateOf(pod)?.terminated ?? {};
  return exitCode === 0 ? message : undefined;
}

/** Why a pod has not got as far as it should. `warnings` are the Warning Events of its namespace. */
export function podProblem(pod: Pod | undefined, warnings: readonly Event[]): string {
  if (!pod) return 'the test pod was deleted';
  if (pod.status.message) return pod.status.message;
  const { terminated, waiting, running } = stateOf(pod) ?? {};
  if (terminated)
    return `the test pod exited with ${terminated.exitCode}: ${terminated.message?.trim() || 'no output'}`;
  if (running) return 'the test pod has not finished in time';
  const warning = warnings.findLast(({ involvedObject }) => involvedObject.name === pod.metadata.name);
  return waiting?.message || warning?.message || 'the test pod has not started in time';
}
