import {
  type Container,
  type ContainerState,
  type ContainerStatus,
  isSidecar,
  type Pod,
  type ResourceStatus,
} from '@orrery/api/objects';
import { isRunCheckReason } from '@orrery/api/simulation';
import { formatTime } from '@orrery/runtime';
import { unknownExit } from './lost-runs.ts';
import { type ProbeVerdicts, runsLost } from './plan-pod.ts';
import { ephemeralContainersOf, findStatus, initContainersOf, shouldRestart } from './pod-shape.ts';
import { isSuperseded, newestContainer, type RuntimeContainer, type RuntimePod } from './runtime-pod.ts';

const podMessageBytesMax = 12 * 1024;

/** Why a container does not run yet, in the words of `state.waiting`. */
export interface WaitingReason {
  readonly reason: string;
  readonly message?: string;
}

export interface ContainerStatusInput {
  readonly pod: Pod;
  readonly runtime: RuntimePod;
  readonly verdicts: (containerId: string) => ProbeVerdicts;
  /** By container name: what stands in the way of a start that is due. */
  readonly waiting: ReadonlyMap<string, WaitingReason>;
  /** Text of a terminated container's termination message, by container id. */
  readonly terminationMessages: ReadonlyMap<string, string>;
  /** Prefix of container ids: the runtime's name. */
  readonly runtimeName: string;
  readonly initialized: boolean;
  /** By container name. */
  readonly deviceHealth?: (container: string) => ResourceStatus[];
  /** The pod's spec has a size that running containers may not have yet. */
  readonly isResizing?: boolean;
  /** The runtime can make mounts read-only with all that is mounted below them. */
  readonly hasRecursiveReadOnly?: boolean;
  readonly reportsStopSignal?: boolean;
  /** Nothing runs any more and nothing will be started: containers whose turn had come show as ended. */
  readonly ended: boolean;
}

export interface ContainerStatuses {
  readonly main: ContainerStatus[];
  readonly init: ContainerStatus[];
  readonly ephemeral: ContainerStatus[];
}

type LastingStatuses = Omit<ContainerStatuses, 'ephemeral'>;

/** The status of each container of the pod's spec, init containers in the spec's order, the others by name. */
export function containerStatuses(input: ContainerStatusInput): ContainerStatuses {
  const main = input.pod.spec.containers.map((container) => containerStatus(input, container, false)).sort(byName);
  const init = initContainersOf(input.pod).map((container) => containerStatus(input, container, true));
  const ephemeral = ephemeralContainersOf(input.pod)
    .map((container) => ephemeralStatus(input, container))
    .sort(byName);
  return { ...(input.ended ? concluded(input.pod, { main, init }) : { main, init }), ephemeral };
}

function byName(a: ContainerStatus, b: ContainerStatus): number {
  return a.name < b.name ? -1 : 1;
}

/** Nobody probes or restarts an ephemeral container: it is never ready, and `started` is left out. */
function ephemeralStatus(input: ContainerStatusInput, container: Container): ContainerStatus {
  const known = input.pod.status.ephemeralContainerStatuses?.find(({ name }) => name === container.name);
  const current = newestContainer(input.runtime, container.name);
  const whereMissing = () => (known?.containerID ? withEnd(known) : neverStarted(input, container, false));
  const { started: _, ...status } = current ? createdStatus(input, container, current, false) : whereMissing();
  return { ...status, ready: false };
}

/**
 * How the statuses stay for good. Without a word of its end, a container counts as failed; but those behind the init container that ended the pod
 * had not come to their turn, and go on waiting. Upstream's rules.
 */
function concluded(pod: Pod, { main, init }: LastingStatuses): LastingStatuses {
  const lastStarted = Math.max(0, init.findLastIndex(hasStarted));
  return {
    main: wasInitialized(pod, { main, init }) ? main.map(withEnd) : main,
    init: init.map((status, at) => (at <= lastStarted ? withEnd(status) : status)),
  };
}

function wasInitialized(pod: Pod, { main, init }: LastingStatuses): boolean {
  const container = initContainersOf(pod).at(-1);
  const last = init.at(-1);
  if (!container || !last || main.some(hasStarted)) return true;
  if (isSidecar(container)) return last.state?.running !== undefined && last.started === true;
  return last.state?.terminated?.exitCode === 0 || last.lastState?.terminated?.exitCode === 0;
}

function hasStarted({ state, lastState }: ContainerStatus): boolean {
  return state?.waiting === undefined || lastState?.terminated !== undefined;
}

function withEnd(status: ContainerStatus): ContainerStatus {
  if (status.state?.terminated) return status;
  return { ...status, state: { terminated: { ...unknownExit } }, ready: false, started: false };
}

const waitingAfter = {
  inPostStart: { reason: 'PostStartHookError' },
  replaced: { reason: 'ContainerCreating' },
  pastRound: {
    reason: 'RestartingAllContainers',
    message: 'The container is removed because RestartAllContainers in place',
  },
};

function containerStatus(input: ContainerStatusInput, container: Container, isInit: boolean): ContainerStatus {
  const current = newestContainer(input.runtime, container.name);
  if (!current) return neverStarted(input, container, isInit);
  const saved = current.isSaved && !current.mark && findStatus(input.pod, container.name);
  if (saved) return saved;
  const status = createdStatus(input, container, current, isInit);
  if (current.state === 'running') return status;
  const isDue = isSuperseded(current) || shouldRestart(input.pod, container, exitCodeOf(current));
  const reason = input.waiting.get(container.name) ?? (current.mark && waitingAfter[current.mark]);
  if (isDue && reason && !input.ended) {
    if (status.state?.terminated) status.lastState = status.state;
    status.state = { waiting: { ...reason } };
  }
  return status;
}

/** What the runtime tells of the newest run. */
function createdStatus(
  input: ContainerStatusInput,
  container: Container,
  current: RuntimeContainer,
  isInit: boolean,
): ContainerStatus {
  const previous = input.runtime.containers.filter(({ name }) => name === container.name)[1];
  const known = findStatus(input.pod, container.name);
  const containerID = containerIdText(input, current);
  const devices = input.deviceHealth?.(container.name) ?? [];
  const isHeld = current.state === 'running' && current.mark === 'inPostStart';
  const running = current.state === 'running' && !isHeld;
  const hasOldSize = input.isResizing && running && known?.containerID === containerID;
  const verdicts = input.verdicts(current.id);
  const started = running && (container.startupProbe === undefined || verdicts.startup === 'success');
  return {
    name: container.name,
    state: stateOf(input, isHeld ? { ...current, state: 'created' } : current),
    lastState:
      previous?.state === 'exited'
        ? { terminated: terminatedState(input, previous) }
        : current.restartCount > 0
          ? lostState(known, containerID)
          : {},
    ready: isReady(container, current, started, verdicts, isInit),
    restartCount: current.restartCount,
    image: current.image,
    imageID: current.imageId,
    containerID,
    started,
    ...(container.resources?.requests && { allocatedResources: container.resources.requests }),
    resources: (hasOldSize ? known.resources : container.resources) ?? {},
    ...mountStatuses(input, container),
    ...(devices.length > 0 && { allocatedResourcesStatus: devices }),
    ...(current.user && { user: current.user }),
    ...(input.reportsStopSignal && current.stopSignal && { stopSignal: current.stopSignal }),
  };
}

/** How the run before the present one has ended, where the runtime has lost it. */
function lostState(known: ContainerStatus | undefined, presentId?: string): ContainerState {
  if (!known?.state || known.state.waiting || known.containerID === presentId) return known?.lastState ?? {};
  const message = 'The container could not be located when the pod was deleted.  The container used to be Running';
  return { terminated: known.state.terminated ?? { exitCode: 137, reason: 'ContainerStatusUnknown', message } };
}

function mountStatuses(input: ContainerStatusInput, container: Container): Pick<ContainerStatus, 'volumeMounts'> {
  const volumeMounts = container.volumeMounts?.map(({ name, mountPath, readOnly, recursiveReadOnly = 'Disabled' }) => {
    const isRecursive = recursiveReadOnly !== 'Disabled' && input.hasRecursiveReadOnly;
    return { name, mountPath, ...(readOnly && { readOnly, recursiveReadOnly: isRecursive ? 'Enabled' : 'Disabled' }) };
  });
  return volumeMounts ? { volumeMounts } : {};
}

function isReady(
  container: Container,
  current: RuntimeContainer,
  started: boolean,
  verdicts: ProbeVerdicts,
  isInit: boolean,
): boolean {
  if (current.mark === 'pastRound') return false;
  if (isInit && !isSidecar(container)) return current.state === 'exited' && current.exitCode === 0;
  return started && (container.readinessProbe ? verdicts.readiness === 'success' : verdicts.readiness !== 'failure');
}

function neverStarted(input: ContainerStatusInput, container: Container, isInit: boolean): ContainerStatus {
  const known = findStatus(input.pod, container.name);
  const image = container.image ?? '';
  if (input.ended && known) return known;
  // As upstream reports an init container that the runtime has removed after its work.
  if (isInit && input.initialized && !isSidecar(container) && known?.state?.terminated?.exitCode === 0) return known;
  const fallback = !isInit && input.initialized ? 'ContainerCreating' : 'PodInitializing';
  const defaultReason = initContainersOf(input.pod).length === 0 ? 'ContainerCreating' : fallback;
  const reason = input.waiting.get(container.name) ?? { reason: defaultReason };
  return {
    name: container.name,
    state: { waiting: { ...reason } },
    lastState: lostState(known),
    ready: false,
    restartCount: runsLost(input.pod, container.name),
    image,
    imageID: '',
    started: false,
    ...mountStatuses(input, container),
  };
}

function stateOf(input: ContainerStatusInput, container: RuntimeContainer): ContainerState {
  switch (container.state) {
    case 'running':
      return { running: { startedAt: formatTime(container.startedAt) } };
    case 'exited':
      return { terminated: terminatedState(input, container) };
    case 'created':
    case 'unknown':
      return { waiting: { reason: input.initialized ? 'ContainerCreating' : 'PodInitializing' } };
    default:
      return container.state satisfies never;
  }
}

function terminatedState(input: ContainerStatusInput, container: RuntimeContainer): ContainerState['terminated'] {
  // A mere warning stays out of the status, whose reason and message controllers parse.
  const exit = isRunCheckReason(container.reason) && container.exitCode === 0 ? undefined : container;
  const message = shareOf(input.pod, input.terminationMessages.get(container.id) || exit?.message);
  return {
    exitCode: container.exitCode,
    reason: exit?.reason || (container.exitCode === 0 ? 'Completed' : 'Error'),
    ...(message ? { message } : {}),
    ...(container.startedAt > 0 ? { startedAt: formatTime(container.startedAt) } : {}),
    finishedAt: formatTime(container.finishedAt),
    containerID: containerIdText(input, container),
  };
}

/** A pod's containers share the bytes for their messages equally, and each keeps the start of its own. */
function shareOf({ spec }: Pod, message: string | undefined): string | undefined {
  if (!message) return message;
  const count = spec.containers.length + (spec.initContainers?.length ?? 0) + (spec.ephemeralContainers?.length ?? 0);
  return Buffer.from(message).toString('utf8', 0, Math.floor(podMessageBytesMax / count));
}

function exitCodeOf(container: RuntimeContainer): number | undefined {
  return container.state === 'exited' ? container.exitCode : undefined;
}

function containerIdText(input: ContainerStatusInput, container: RuntimeContainer): string {
  return `${input.runtimeName}://${container.id}`;
}
