import type { ContainerStatus, Pod } from '@orrery/api/objects';
import type { Outcome } from '../../controllers/outcome.ts';
import { image } from '../scenarios/chart.ts';

/** A pod at the end of a stage, with all its Events so far. */
export interface Observation {
  readonly pod: Pod | undefined;
  readonly events: readonly { readonly type: string; readonly reason: string; readonly message: string }[];
}

/** With these Events a simulated pod says what it cannot know. */
export const reportReasons = ['Simulated', 'NotVerified', 'NotRun'];

/** The server's, after the restarts and after its deletion. */
const disruptedStages = [1, 3];
/** Whether a probe or a start falls into the moment without a runtime, or into a termination, is chance. */
const chanceReasons = ['Unhealthy', 'Failed', 'InspectFailed', 'FailedSync'];

export function hasEnded({ status: { phase } }: Pod): boolean {
  return phase === 'Succeeded' || phase === 'Failed';
}

/** The facts of each stage that do not depend on the moment at which it ended. */
export function outcomeOf(observations: readonly Observation[]): Outcome {
  return observations.map((one, stage) =>
    [...factsOf(one), ...new Set(eventsOf(one, disruptedStages.includes(stage)))].sort(),
  );
}

export function factsOf({ pod }: Observation): string[] {
  if (!pod) return [];
  const { phase, reason, conditions = [] } = pod.status;
  const containers = containersOf(pod);
  const loops = containers.some((one) => isLooping(one));
  const steady = conditions.filter(({ type }) => !(loops && type.endsWith('Ready')));
  return [
    words('phase', phase, reason),
    ...steady.map((one) => words('condition', one.type, one.status, one.reason)),
    ...containers.flatMap((one) => containerFacts(one).map((fact) => `container ${one.name} ${fact}`)),
  ];
}

function containerFacts(status: ContainerStatus): string[] {
  const { state = {}, lastState = {}, restartCount, ready, started, image } = status;
  const exit = state.terminated ?? lastState.terminated;
  // The runtimes word their own errors differently.
  const message = exit?.reason === 'StartError' ? undefined : exit?.message?.trim();
  const facts = [`image ${image}`, ...(exit ? [words('exit', exit.exitCode, exit.reason, message)] : [])];
  if (isLooping(status)) return [...facts, 'keeps restarting'];
  const waiting = state.waiting?.reason?.replace('ImagePullBackOff', 'ErrImagePull');
  return [
    ...facts,
    words(...Object.keys(state), waiting),
    `restarts ${restartCount}`,
    `ready ${ready}`,
    `started ${started}`,
  ];
}

function eventsOf({ pod, events }: Observation, isDisrupted: boolean): string[] {
  const hasExits = pod?.status.containerStatuses?.some(
    ({ state, restartCount }) => state?.terminated || restartCount > 0,
  );
  const isChance = ({ reason, message }: Observation['events'][number]) =>
    (isDisrupted && chanceReasons.includes(reason)) ||
    (hasExits && /^(Readiness probe|\w+ probe errored)/.test(message)) ||
    // The nodes with containers have this image from the start, and the first simulated pod pulls it.
    message === `Pulling image "${image}"`;
  return events
    .filter((event) => !reportReasons.includes(event.reason) && !isChance(event))
    .map(({ type, reason, message }) => words('event', type, reason, /^\w+ probe \w+/.exec(message)?.[0]));
}

function isLooping({ state, restartCount }: ContainerStatus): boolean {
  return restartCount > 1 || state?.waiting?.reason === 'CrashLoopBackOff';
}

function containersOf({ status }: Pod): ContainerStatus[] {
  return [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
}

function words(...parts: (string | number | undefined)[]): string {
  return parts.filter((part) => part !== undefined && part !== '').join(' ');
}
