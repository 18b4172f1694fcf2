import { isDeepStrictEqual } from 'node:util';
import type { ApiObject } from '@orrery/api/objects';
import { driftPatch, isKeptByOwner, mix } from '@orrery/testing/trials';
import { manifestId, type Step } from '../scenario/scenario.ts';
import { hasFinished } from '../state/conditions.ts';
import { isScheduled } from '../state/object-fields.ts';
import type { ObservedStep, ObservedWrite } from './calm-runs.ts';
import { type Fault, restartsOnOldState, type TrialPlan } from './trial-plan.ts';

/** A trial with one fault. */
export interface FaultTrial extends TrialPlan {
  readonly fault: Fault;
  /** It would end as a calm run does, or as another trial. */
  readonly isPruned: boolean;
  /** It is not at a write that repeats an earlier one, and its fault is quick. */
  readonly isCore: boolean;
  /** Its fault is a deletion, or strikes at one. */
  readonly isAtDeletion: boolean;
}

interface Candidate {
  readonly fault: Fault;
  readonly step: number;
  readonly target?: string;
  readonly effect?: ObservedWrite['effect'];
  readonly occurrence?: number;
  readonly from?: number;
  readonly to?: number;
  readonly isPruned?: boolean;
  readonly isCore?: boolean;
}

const mixRates = { 'kill-after-write': 0.15, 'lost-response': 0.2, error: 0.15, conflict: 0.25, 'stale-cache': 0.4 };
const mixCount = 3;

/** Each fault at each place where a calm run has shown a chance for it; of each kind the most promising first. */
export function faultTrials(steps: readonly Step[], calm: readonly ObservedStep[]): FaultTrial[] {
  const candidates = [...atWrites(steps, calm), ...atSteps(steps, calm), ...atRest(calm)];
  return candidates.map(
    ({ fault, step, effect, target = '', occurrence = 0, from = step, to = step, isPruned = false, isCore = true }) => {
      const place = [target, occurrence > 0 && `#${occurrence + 1}`, `in "${steps[step]?.name}"`]
        .filter(Boolean)
        .join(' ');
      return {
        name: `${fault} ${place}`,
        from,
        to,
        chances: [{ fault, step, target, occurrence }],
        fault,
        isCore,
        isAtDeletion: effect === 'deletes' || fault === 'delete-owned' || steps[step]?.action === 'delete',
        isPruned: isPruned || (from === to && isRerun(steps, calm, step)),
      };
    },
  );
}

/** Each re-creation among `trials` again, with one cache that still shows the earlier life. */
export function staleRecreations(trials: readonly FaultTrial[], calm: readonly ObservedStep[]): FaultTrial[] {
  return trials
    .filter(({ fault }) => fault === 'recreate')
    .flatMap((trial) =>
      (calm[trial.from]?.watched ?? []).toSorted().map((target): FaultTrial => {
        const fault = 'stale-cache' as const;
        const lags = [trial.from, trial.to].map((step) => ({ fault, step, target, occurrence: 0 }));
        return {
          ...trial,
          fault,
          isCore: false,
          name: `${fault} ${target} and ${trial.name}`,
          chances: [...lags, ...trial.chances],
        };
      }),
    );
}

/** The step repeats an earlier one, and nothing is left of what has happened since. */
function isRerun(steps: readonly Step[], calm: readonly ObservedStep[], step: number): boolean {
  const { action, objects, check } = steps[step] as Step;
  const first = steps.findIndex((one) => one.action === action && isDeepStrictEqual(one.objects, objects));
  const touched = calm.slice(first, step).flatMap((one) => one.objects);
  return (
    action === 'apply' &&
    first < step &&
    check === undefined &&
    !touched.some(({ key }) => calm[step - 1]?.state.has(key))
  );
}

/** Random combinations of the faults of `trials`. */
export function mixTrials(trials: readonly FaultTrial[], stepCount: number, seed: number): TrialPlan[] {
  const mixable = trials.filter(({ fault }) => fault in mixRates).flatMap(({ chances }) => chances);
  return Array.from({ length: mixCount }, (_, index) => {
    const { name, strikes } = mix<string>(seed, `mix ${index + 1}`, mixRates);
    return { name, from: 0, to: stepCount - 1, chances: mixable.filter(strikes) };
  }).filter(({ chances }) => chances.length > 1);
}

function* atWrites(steps: readonly Step[], calm: readonly ObservedStep[]): Iterable<Candidate> {
  const seen = new Set<string>();
  const writes = calm.flatMap(({ writes }, step) =>
    writes.map((write) => {
      const id = [steps[step]?.action, write.target, write.key, updatedBy(steps, step)].join('\n');
      const isCore = !seen.has(id);
      seen.add(id);
      return { ...write, step, isCore };
    }),
  );
  const rank = ({ effect, target, occurrence, step }: ObservedWrite & { step: number }) => {
    const isRepeat = writes.some((other) => other.step < step && other.target === target);
    return effect === 'deletes' ? 0 : 1 + occurrence + (isRepeat ? 2 : 0) + (target.includes('/status ') ? 1 : 0);
  };
  for (const write of writes.toSorted((a, b) => rank(a) - rank(b))) {
    for (const fault of ['kill-after-write', 'lost-response', 'error'] as const) yield { ...write, fault };
    yield { ...write, fault: 'kill-before-write', isPruned: write.followsOwnWrite };
    yield { ...write, fault: 'conflict', isPruned: !write.isConditional };
    if (write.effect !== 'deletes') continue;
    // A repeated deletion does harm only once the name is in use again.
    const to = calm.findIndex(({ state }, index) => index >= write.step && state.has(write.key));
    for (const fault of restartsOnOldState) yield { ...write, fault, to, isPruned: to < 0 || write.key.endsWith('*') };
  }
}

/** Whether the step applies a new version of an object that an earlier one has applied. */
function updatedBy(steps: readonly Step[], step: number): boolean {
  const earlier = steps.slice(0, step).flatMap(({ objects }) => objects);
  return (steps[step] as Step).objects.some((object) => {
    const first = earlier.find((one) => manifestId(one) === manifestId(object));
    return first !== undefined && !isDeepStrictEqual(first, object);
  });
}

function* atSteps(steps: readonly Step[], calm: readonly ObservedStep[]): Iterable<Candidate> {
  const resources = new Set(calm.flatMap(({ watched }) => watched));
  for (const [step, { action, objects }] of steps.entries()) {
    const { watched = [], writes = [] } = calm[step] ?? {};
    for (const target of resources) {
      const isCore = writes.some((write) => write.target.split(/[ /]/)[1] === target);
      yield { fault: 'stale-cache', step, target, isCore, isPruned: !watched.includes(target) || writes.length === 0 };
    }
    yield { fault: 'downtime', step };
    // A trial from a snapshot would begin with a restart anyway.
    yield { fault: 'restart', step, from: 0, to: Math.min(step + 1, steps.length - 1) };
    const next = steps[step + 1]?.objects.map(manifestId);
    if (next === undefined) continue;
    const isPruned = !objects.some((object) => next.includes(manifestId(object)));
    yield { fault: 'missed-states', step, to: step + 1, isPruned };
    if (action === 'delete') yield { fault: 'recreate', step, to: step + 1, isPruned };
  }
}

/** Once for each object, after the step that creates it. The operator takes that step too, so that it has what it remembers of the object. */
function* atRest(calm: readonly ObservedStep[]): Iterable<Candidate> {
  const seen = new Set<string>();
  const owners = new Map<string | undefined, ApiObject>();
  let hasLostNode = false;
  for (const [step, { objects, writes }] of calm.entries()) {
    for (const { object } of objects) owners.set(object.metadata.uid, object);
    for (const { key: target, object } of objects) {
      if (seen.has(target) || isScheduled(target)) continue;
      seen.add(target);
      const isOwned = isKeptByOwner(object) && writes.some(({ key, effect }) => key === target && effect === 'creates');
      if (object.kind === 'Pod') {
        if (calm[step]?.state.get(target)?.some((fields) => fields.get('status.phase') !== 'Running')) continue;
        yield { fault: 'lost-pod', step, target };
        if (!hasLostNode) yield { fault: 'lost-node', step, target, isCore: false };
        hasLostNode = true;
      } else if (isOwned) {
        // Nobody expects a finished batch workload to repair what it has used.
        const isPruned = (object.metadata.ownerReferences ?? []).every(({ uid }) => {
          const owner = owners.get(uid);
          return owner !== undefined && hasFinished(owner);
        });
        yield { fault: 'delete-owned', step, target, isPruned };
        if (driftPatch(object)) yield { fault: 'edit-owned', step, target, isPruned };
      }
    }
  }
}
