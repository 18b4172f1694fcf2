import { type ContainerStatus, isSidecar, type Pod, type PodCondition } from '@orrery/api/objects';
import type { PodFailure } from './pod-failure.ts';
import type { PodPhase } from './pod-phase.ts';
import { initContainersOf } from './pod-shape.ts';
import { mayRestartAll } from './restart-rounds.ts';

/** Where a resize stands, and the generation of the pod that asked for it. */
export interface ResizeNote {
  readonly generation: number | undefined;
  readonly reason?: 'Deferred' | 'Infeasible' | 'Error';
  readonly message?: string;
}

export interface Resize {
  /** The node has not granted the size of the spec. */
  readonly pending: ResizeNote | undefined;
  /** The containers do not have the granted size yet. */
  readonly progress: ResizeNote | undefined;
}

export interface ConditionsInput {
  readonly resize: Resize | undefined;
  readonly failure: PodFailure | undefined;
  /** Containers of an earlier round still run. */
  readonly isRestartingAll: boolean;
  readonly pod: Pod;
  readonly phase: PodPhase;
  readonly main: readonly ContainerStatus[];
  readonly init: readonly ContainerStatus[];
  readonly initialized: boolean;
  /** Sandbox and network are up. */
  readonly sandboxReady: boolean;
  /** Formatted time for conditions that change now. */
  readonly now: string;
}

type Outcome = Pick<PodCondition, 'status' | 'reason' | 'message'> & { readonly generation?: number | undefined };
const yes: Outcome = { status: 'True' };

const ownConditions = [
  'PodReadyToStartContainers',
  'Initialized',
  'Ready',
  'ContainersReady',
  'PodScheduled',
  'PodResizePending',
  'PodResizeInProgress',
  'AllContainersRestarting',
];
const disruptionReason = 'TerminationByKubelet';

/** Whether the kubelet writes that condition; all others belong to somebody else. */
export function isOwnCondition({ type, reason }: PodCondition): boolean {
  return ownConditions.includes(type) || (type === 'DisruptionTarget' && reason === disruptionReason);
}

/** The conditions that the kubelet owns, in upstream's order; transition times are kept where the status stays. */
export function podConditions(input: ConditionsInput): PodCondition[] {
  const containersReady = containersReadyOutcome(input);
  const { pending, progress } = input.resize ?? {};
  const own: [string, Outcome | undefined][] = [
    ['DisruptionTarget', disruptionOutcome(input)],
    ['PodResizePending', pending && { ...yes, ...pending }],
    ['PodResizeInProgress', progress && { ...yes, ...progress }],
    ['PodReadyToStartContainers', { status: input.sandboxReady ? 'True' : 'False' }],
    ['Initialized', initializedOutcome(input)],
    ['Ready', readyOutcome(input, containersReady)],
    ['ContainersReady', containersReady],
    ['PodScheduled', yes],
    ['AllContainersRestarting', mayRestartAll(input.pod) ? restartingOutcome(input) : undefined],
  ];
  return own.flatMap(([type, outcome]) => (outcome ? condition(input, type, outcome) : []));
}

function disruptionOutcome({ pod, failure }: ConditionsInput): Outcome | undefined {
  if (failure?.isDisruption) return { ...yes, reason: disruptionReason, message: failure.message };
  return pod.status.conditions?.find((known) => known.type === 'DisruptionTarget' && isOwnCondition(known));
}

function restartingOutcome({ phase, isRestartingAll }: ConditionsInput): Outcome {
  if (!isRestartingAll) return endedOutcome(phase) ?? { status: 'False' };
  return { ...yes, reason: 'RestartAllContainersStarted', message: 'container exited with restart policy rule' };
}

function endedOutcome(phase: PodPhase): Outcome | undefined {
  if (phase === 'Succeeded') return { status: 'False', reason: 'PodCompleted' };
  return phase === 'Failed' ? { status: 'False', reason: 'PodFailed' } : undefined;
}

function condition(input: ConditionsInput, type: string, outcome: Outcome): PodCondition {
  const previous = input.pod.status.conditions?.find((candidate) => candidate.type === type);
  const unchanged = previous?.status === outcome.status;
  const generation = outcome.generation ?? input.pod.metadata.generation;
  return {
    type,
    ...(generation ? { observedGeneration: generation } : {}),
    status: outcome.status,
    lastTransitionTime: unchanged && previous.lastTransitionTime ? previous.lastTransitionTime : input.now,
    ...(outcome.reason ? { reason: outcome.reason } : {}),
    ...(outcome.message ? { message: outcome.message } : {}),
  };
}

function initializedOutcome({ pod, phase, init, initialized }: ConditionsInput): Outcome {
  if (phase === 'Succeeded') return { status: 'True', reason: 'PodCompleted' };
  if (initialized) return yes;
  const incomplete = initContainersOf(pod)
    .filter((container, index) => (isSidecar(container) ? !init[index]?.started : !init[index]?.ready))
    .map((container) => container.name);
  const message = `containers with incomplete status: [${incomplete.join(' ')}]`;
  return { status: 'False', reason: 'ContainersNotInitialized', message };
}

function containersReadyOutcome({ pod, phase, main, init }: ConditionsInput): Outcome {
  const ended = endedOutcome(phase);
  if (ended) return ended;
  const sidecars = init.filter((_, index) => isSidecar(initContainersOf(pod)[index] ?? {}));
  const inSpecOrder = pod.spec.containers.flatMap(({ name }) => main.find((status) => status.name === name) ?? []);
  const unready = [...sidecars, ...inSpecOrder].filter((status) => !status.ready).map((status) => status.name);
  if (unready.length === 0) return yes;
  const message = `containers with unready status: [${unready.join(' ')}]`;
  return { status: 'False', reason: 'ContainersNotReady', message };
}

function readyOutcome({ pod }: ConditionsInput, containersReady: Outcome): Outcome {
  if (containersReady.status !== 'True') return containersReady;
  const problems: string[] = [];
  for (const { conditionType } of pod.spec.readinessGates ?? []) {
    const gate = pod.status.conditions?.find((candidate) => candidate.type === conditionType);
    if (!gate) problems.push(`corresponding condition of pod readiness gate "${conditionType}" does not exist.`);
    else if (gate.status !== 'True') {
      problems.push(`the status of pod readiness gate "${conditionType}" is not "True", but ${gate.status}`);
    }
  }
  if (problems.length === 0) return yes;
  return { status: 'False', reason: 'ReadinessGatesNotReady', message: problems.join(', ') };
}
