import { formatAmounts, type Pod, type PodStatus } from '@orrery/api/objects';
import { formatTime, type Milliseconds } from '@orrery/runtime';
import { type ContainerStatusInput, containerStatuses } from './container-statuses.ts';
import { isInitialized } from './plan-pod.ts';
import { nodeAddresses, podAddresses } from './pod-addresses.ts';
import { podLimits, podRequests } from './pod-amounts.ts';
import { isOwnCondition, podConditions, type Resize } from './pod-conditions.ts';
import type { PodFailure } from './pod-failure.ts';
import { endedWhilePending, podPhase } from './pod-phase.ts';
import { initContainersOf, isTerminalPhase } from './pod-shape.ts';
import { qosClass } from './qos-class.ts';
import { currentSandbox } from './runtime-pod.ts';

export interface PodStatusInput extends Omit<ContainerStatusInput, 'initialized' | 'isResizing'> {
  readonly now: Milliseconds;
  readonly nodeIp: string;
  readonly nodeIpv6?: string | undefined;
  readonly resize?: Resize;
  /** Why the kubelet itself ended the pod (`Evicted`, `DeadlineExceeded`, …); the phase is then `Failed`. */
  readonly failure: PodFailure | undefined;
}

/** The status that the kubelet reports of a pod. A pure function: same input, same status, so an unchanged one is not written. */
export function podStatus(input: PodStatusInput): PodStatus {
  const { pod, runtime, failure } = input;
  const now = formatTime(input.now);
  // The containers of a pod that has ended may have been removed.
  const wasInitialized =
    input.ended && pod.status.conditions?.some(({ type, status }) => type === 'Initialized' && status === 'True');
  const initialized = wasInitialized || isInitialized(pod, runtime, input.verdicts);
  const resize = input.ended ? undefined : input.resize;
  const isResizing = resize?.progress !== undefined;
  const { main, init, ephemeral } = containerStatuses({ ...input, initialized, isResizing });
  const reached = podPhase({ pod, main, init, ended: input.ended });
  if (failure) for (const status of [...main, ...init.filter(isNotCompleted)]) status.ready = false;
  const known = pod.status.phase;
  const phase = failure && input.ended ? 'Failed' : isTerminalPhase(known) ? (known as typeof reached) : reached;
  const sandbox = currentSandbox(runtime);
  const hostNetwork = pod.spec.hostNetwork === true;
  const knownIps = sandbox === undefined ? pod.status.podIPs?.map(({ ip }) => ip) : undefined;
  const ips = knownIps ?? podAddresses(pod, sandbox, input.nodeIp, input.nodeIpv6);
  const sandboxReady = sandbox !== undefined && (hostNetwork || sandbox.ips.length > 0);
  const isRestartingAll = runtime.containers.some(({ mark, state }) => mark === 'pastRound' && state === 'running');
  const conditions = podConditions({
    pod,
    resize,
    failure,
    isRestartingAll,
    phase: !failure && endedWhilePending({ pod, main, init, ended: input.ended }) ? 'Pending' : phase,
    main,
    init,
    initialized,
    sandboxReady,
    now,
  });
  const foreign = (pod.status.conditions ?? []).filter(
    (other) => !isOwnCondition(other) && !conditions.some(({ type }) => type === other.type),
  );
  const neverRan = failure !== undefined && runtime.containers.length === 0 && !pod.status.containerStatuses;
  // A pod that the kubelet has rejected loses even PodScheduled.
  const reported = [...conditions.filter(({ type }) => !neverRan || type === 'DisruptionTarget'), ...foreign];
  const text = failure ?? { reason: pod.status.reason, message: pod.status.message };
  return {
    ...(pod.metadata.generation ? { observedGeneration: pod.metadata.generation } : {}),
    phase,
    ...(reported.length > 0 && { conditions: reported }),
    ...(text.message ? { message: text.message } : {}),
    ...(text.reason ? { reason: text.reason } : {}),
    hostIP: input.nodeIp,
    hostIPs: nodeAddresses(input).map((ip) => ({ ip })),
    ...(ips[0] ? { podIP: ips[0], podIPs: ips.map((ip) => ({ ip })) } : {}),
    startTime: pod.status.startTime ?? now,
    ...(initContainersOf(pod).length > 0 && !neverRan ? { initContainerStatuses: init } : {}),
    ...(neverRan ? {} : { containerStatuses: main }),
    ...(ephemeral.length > 0 && !neverRan ? { ephemeralContainerStatuses: ephemeral } : {}),
    qosClass: pod.status.qosClass || qosClass(pod),
    ...(neverRan ? {} : podSize(pod, isResizing)),
  };
}

/** What the node has granted the pod as a whole, and what its cgroup has. */
function podSize(pod: Pod, isResizing: boolean): Pick<PodStatus, 'allocatedResources' | 'resources'> {
  const requested = podRequests(pod);
  if (requested.size === 0) return { resources: {} };
  const [requests, limits] = [formatAmounts(requested), podLimits(pod)];
  const granted = { requests, ...(limits.size > 0 && { limits: formatAmounts(limits) }) };
  return { allocatedResources: requests, resources: (isResizing && pod.status.resources) || granted };
}

function isNotCompleted(status: { state?: { terminated?: { exitCode: number } } }): boolean {
  return status.state?.terminated?.exitCode !== 0;
}
