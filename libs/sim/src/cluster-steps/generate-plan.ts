import { type FaultId, faultIds } from '@orrery/chaos';
import { SeededRandom } from '@orrery/runtime';
import type { ClusterSimulation, SimulationStep } from '../cluster-model/cluster-simulation.ts';
import { picker } from '../cluster-model/picker.ts';
import { clientFaults } from './client-faults.ts';
import { machineFaults } from './machine-faults.ts';
import type { Actions } from './step-context.ts';
import { userActions } from './user-actions.ts';
import { workloads } from './workloads.ts';

const faultActions: Record<FaultId<'simulator'>, Actions[string]> = { ...machineFaults, ...clientFaults };
export const builtInActions: Actions = { ...workloads, ...userActions, ...faultActions };

/** The key of `builtInActions` for any name of a fault. Other words stay as they are. */
export function actionId(name: string): string {
  return faultIds('simulator', name)[0] ?? name;
}

/** Throws `TypeError` for an unknown name. */
export function otherFaults(name: string): string[] {
  const all = Object.keys(faultActions);
  if (!all.includes(actionId(name))) throw new TypeError(`there is no fault ${name}; there are ${all.join(', ')}`);
  return all.filter((id) => id !== actionId(name));
}

/** User actions that apply only to some workloads. */
const targets: Readonly<Record<string, readonly (keyof typeof workloads)[]>> = {
  scale: ['create-deployment', 'create-statefulset'],
  'roll-out': ['create-deployment', 'create-statefulset', 'create-daemonset'],
  'pause-rollout': ['create-deployment'],
  'relabel-pod': ['create-deployment'],
  'suspend-job': ['create-job'],
};

/** The short ones put a step in the middle of what the previous one has caused. */
const intervalsMs = [5, 20, 60, 200, 1_000, 2_000, 4_000, 7_000];
/** The first steps create something for the others to work on. */
const openingSteps = 2;
const stepSeedMax = 1_000_000;

/** Swarm testing: each seed uses only a few kinds of steps, which then meet each other far more often than in a mix of all. */
export function generatePlan(
  seed: number,
  { steps = 16, actions = {}, without = [] }: ClusterSimulation,
): SimulationStep[] {
  const pick = picker(`${seed}/plan`);
  const random = new SeededRandom(`${seed}/steps`);
  const omitted = without.map(actionId);
  const few = (length: number, names: readonly string[]): string[] => {
    const allowed = names.filter((name) => !omitted.includes(name));
    return allowed.length === 0 ? [] : Array.from({ length }, () => pick(allowed));
  };
  const own = Object.keys(actions);
  const creations = few(2, ['create-deployment', 'create-statefulset', ...Object.keys(workloads)]);
  const hasTarget = (action: string) => targets[action]?.some((creation) => creations.includes(creation)) ?? true;
  const common = ['scale', 'scale', 'roll-out', 'roll-out', 'delete-workload', 'delete-pod'];
  const changes = few(5, [...common, ...Object.keys(userActions)].filter(hasTarget));
  const faults = few(3, ['stale-cache', ...Object.keys(faultActions)]);
  const opening = [creations, own].filter(({ length }) => length > 0);
  const groups = [creations, changes, changes, changes, changes, faults, faults, own, own, own, own].filter(
    ({ length }) => length > 0,
  );
  let at = 0;
  return Array.from({ length: groups.length > 0 ? steps : 0 }, (_, index) => {
    at += pick(intervalsMs);
    const group = (index < openingSteps && opening[index % opening.length]) || pick(groups);
    return { at, action: pick(group), seed: random.integer(stepSeedMax) };
  });
}
