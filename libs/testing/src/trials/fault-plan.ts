import { SeededRandom } from '@orrery/runtime';

/** A place where a fault can strike. It is named by what happens there, not by time, so that it stays the same when other faults are left out. */
export interface Chance<Fault extends string = string> {
  readonly fault: Fault;
  /** Index of the step. */
  readonly step: number;
  /** The request or the resource; empty for a fault of the whole step. */
  readonly target: string;
  /** Earlier chances of this fault at this target in this step. */
  readonly occurrence: number;
}

/** Decides the faults of one trial. */
export interface FaultPlan<Fault extends string = string> {
  readonly name: string;
  strikes(chance: Chance<Fault>): boolean;
}

export const calm: FaultPlan = { name: 'calm', strikes: () => false };

/** The plan in which exactly these chances are taken. */
export function exactly(name: string, chances: readonly Chance[]): FaultPlan {
  const ids = new Set(chances.map(idOf));
  return { name, strikes: (chance) => ids.has(idOf(chance)) };
}

/** Each fault takes the share of its chances that `rates` gives. Leaving one out does not change the others. */
export function mix<Fault extends string>(
  seed: number,
  name: string,
  rates: Readonly<Record<Fault, number>>,
): FaultPlan<Fault> {
  return {
    name,
    strikes: (chance) => new SeededRandom(`${seed} ${name} ${idOf(chance)}`).next() < rates[chance.fault],
  };
}

function idOf({ fault, step, target, occurrence }: Chance): string {
  return `${fault} ${step} ${target} ${occurrence}`;
}
