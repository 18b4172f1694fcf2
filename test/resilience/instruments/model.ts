import { isDeepStrictEqual } from 'node:util';
import type { Step } from './steps.ts';

/** The ConfigMaps' values by name. */
export type Values = Readonly<Record<string, string>>;

interface Content {
  readonly values: Values;
  readonly replicas: number;
  readonly clock: 'real' | 'moved' | 'paused';
  /** The earliest and the latest time that the clock may show. */
  readonly time: readonly [number, number];
}

/** One state that the cluster may be in. After a step whose outcome is unknown, there are several. */
export interface State extends Content {
  readonly version: string;
  /** How often the sequence has moved on to a fork or import. */
  readonly generation: number;
  readonly snapshots: Readonly<Record<string, Content>>;
}

export interface Observation extends Pick<State, 'values' | 'replicas' | 'version' | 'generation'> {
  readonly snapshots: readonly string[];
  readonly isPaused: boolean;
  readonly now: number;
  /** The real time before and after `now` was read. */
  readonly real: readonly [number, number];
}

/** The API reports whole seconds. */
const precisionMs = 1_000;
/** Some rounds of two seconds. */
const settleSkipMaxMs = 30_000;

/** The state after a step that took effect, apart from `write`, and before the time that it took has passed. */
export function applied(state: State, step: Step, elapsed: number): State {
  const [earliest, latest] = state.time;
  const copy = { ...restarted(state), generation: state.generation + 1, snapshots: {} };
  switch (step.do) {
    case 'scale':
      return { ...state, replicas: step.replicas };
    case 'advance': {
      const by = step.minutes * 60_000;
      return { ...state, clock: state.clock === 'paused' ? 'paused' : 'moved', time: [earliest + by, latest + by] };
    }
    case 'pause':
      return { ...running(state, elapsed), clock: 'paused' };
    case 'settle':
      return state.clock === 'moved' ? { ...state, time: [earliest, latest + settleSkipMaxMs] } : state;
    case 'save':
      return { ...state, snapshots: { ...state.snapshots, [step.name]: running(state, elapsed) } };
    case 'restore': {
      const { values, replicas, time, clock } = state.snapshots[step.name] ?? state;
      return {
        ...state,
        values,
        replicas,
        time,
        clock: state.clock === 'paused' ? 'paused' : clock === 'real' ? 'real' : 'moved',
      };
    }
    case 'upgrade':
      return { ...restarted(state), version: step.version };
    case 'resume':
    case 'restart':
      return restarted(state);
    case 'fork':
      return copy;
    case 'import':
      // It begins at the latest time in its objects, which `disagreement` does not know.
      return { ...copy, clock: 'moved', time: [0, Number.POSITIVE_INFINITY] };
    default:
      return state;
  }
}

/** A pause ends with the process. */
export function restarted(state: State): State {
  return state.clock === 'paused' ? { ...state, clock: 'moved' } : state;
}

/** The state after up to `elapsed` of real time. */
export function running(state: State, elapsed: number): State {
  return state.clock === 'paused' ? state : { ...state, time: [state.time[0], state.time[1] + elapsed] };
}

/** `undefined` where the cluster may be in that state. */
export function disagreement(state: State, seen: Observation): string | undefined {
  const expected = { ...state, snapshots: Object.keys(state.snapshots).sort(), isPaused: state.clock === 'paused' };
  for (const field of ['generation', 'version', 'values', 'replicas', 'snapshots', 'isPaused'] as const)
    if (!isDeepStrictEqual(seen[field], expected[field]))
      return `${field}: ${JSON.stringify(seen[field])}, expected ${JSON.stringify(expected[field])}`;
  const [earliest, latest] = state.clock === 'real' ? seen.real : state.time;
  if (seen.now < earliest - precisionMs) return `the ${state.clock} clock is ${earliest - seen.now} ms behind`;
  return seen.now > latest + precisionMs ? `the ${state.clock} clock is ${seen.now - latest} ms ahead` : undefined;
}
