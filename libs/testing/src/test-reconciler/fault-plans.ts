import { type Chance, type FaultPlan, mix } from '../trials/fault-plan.ts';
import { nameOf, namesIn } from './fault-choice.ts';
import type { Fault } from './reconciler-test.ts';

/** The share of its chances that each fault takes in a mix. */
const mixRates: Readonly<Record<Fault, number>> = {
  'kill-after-write': 0.15,
  'kill-before-write': 0.05,
  error: 0.1,
  'lost-answer': 0.1,
  conflict: 0.15,
  slow: 0.15,
  'stale-cache': 0.3,
  'missed-states': 0.15,
  'repeated-events': 0.25,
  downtime: 0.1,
  haste: 0.25,
  restart: 0.1,
  // Conversions do not depend on timing: their own trial is enough.
  'round-trip': 0,
  // Nor do the faults at rest.
  drift: 0,
  recreate: 0,
  'lost-pod': 0,
  'lost-node': 0,
  'delete-namespace': 0,
};

/** What others do to the objects of a controller at rest. */
export const faultsAtRest: readonly Fault[] = ['drift', 'recreate', 'lost-pod', 'lost-node', 'delete-namespace'];

export const roundTrips: FaultPlan = { name: 'round-trip', strikes: ({ fault }) => fault === 'round-trip' };

/** The trials after the calm one: each kind of fault by itself, then the mixes. `resources` are those that the controller watches, and `offered` the faults that had a chance in the calm trial. */
export function faultPlans(
  resources: readonly string[],
  offered: ReadonlySet<Fault>,
  seed: number,
  mixes: number,
): FaultPlan<Fault>[] {
  const only = (fault: Fault, where = (_: Chance) => true, name: string = fault): FaultPlan => ({
    name,
    strikes: (chance) => chance.fault === fault && where(chance),
  });
  // The attempt after one that has failed gets through.
  const everyOther = ({ occurrence }: Chance) => occurrence % 2 === 0 && occurrence < 6;
  return [
    only('restart'),
    only('kill-after-write'),
    ...(['kill-before-write', 'error', 'lost-answer', 'conflict'] as const).map((fault) => only(fault, everyOther)),
    ...resources.map((resource) => only('stale-cache', ({ target }) => target === resource, `stale-cache ${resource}`)),
    ...[0, 1].map((parity) => only('missed-states', ({ step }) => step % 2 === parity, `missed-states ${parity + 1}`)),
    only('repeated-events'),
    only('downtime'),
    { name: 'slow', strikes: ({ fault }) => fault === 'slow' || fault === 'haste' },
    ...faultsAtRest.filter((fault) => offered.has(fault)).map((fault) => only(fault)),
    ...Array.from({ length: mixes }, (_, index) => mix(seed, `mix ${index + 1}`, mixRates)),
  ];
}

/** Edits and deletions of owned objects share the trial `drift`, unless `replay` has chosen only one of them. */
export function splitDrift(plan: FaultPlan, replay: string | undefined): FaultPlan[] {
  const parts = namesIn(['drift']);
  if (plan.name !== 'drift' || replay === undefined || !parts.includes(replay)) return [plan];
  return parts.map((name) => ({ name, strikes: (chance) => plan.strikes(chance) && nameOf(chance) === name }));
}
