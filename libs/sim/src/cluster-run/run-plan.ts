import { ApiError } from '@orrery/api/objects';
import { ChaosError } from '@orrery/chaos';
import { ApiUnreachableError } from '@orrery/client';
import type { Operator } from '@orrery/operator';
import { errorMessage } from '@orrery/runtime';
import type { Finding, StoryLine } from '@orrery/testing/trials';
import type { ClusterSimulation, SimulatedRun, SimulationStep } from '../cluster-model/cluster-simulation.ts';
import { NoChoiceError, picker } from '../cluster-model/picker.ts';
import { actionId, builtInActions } from '../cluster-steps/generate-plan.ts';
import { ClusterWorld } from '../cluster-world/cluster-world.ts';
import { startWorld } from '../cluster-world/start-world.ts';
import { LogChecker } from './log-checker.ts';
import { checkRecovery } from './recovery.ts';

const startMsMax = 60_000;
const stepMsMax = 600_000;

export interface PreparedSimulation extends ClusterSimulation {
  readonly operators: readonly Operator[];
}

/** `plan` has only the steps that had begun when the run ended. */
export interface Trial extends Omit<SimulatedRun, 'timeline'> {
  readonly finding: Finding | undefined;
  readonly lines: readonly StoryLine[];
  readonly problems: readonly string[];
}

/** Takes a fresh cluster through the plan, until it has recovered or a check fails. */
export async function runPlan(
  seed: number,
  plan: readonly SimulationStep[],
  simulation: PreparedSimulation,
): Promise<Trial> {
  const world = new ClusterWorld(seed);
  const log = new LogChecker(world);
  try {
    log.start();
    await world.complete('the cluster starts', startWorld(world, simulation.operators, simulation.version), startMsMax);
    log.add(simulation.invariants);
    const begun = world.finding ? [] : await runSteps(world, plan, simulation);
    if (!world.finding) await checkRecovery(world, log, simulation);
    const {
      finding,
      timeline,
      disturbances: { faults, now },
    } = world;
    return {
      seed,
      plan: begun,
      finding,
      lines: [...timeline.lines],
      problems: timeline.problems,
      digest: log.digest,
      revisions: log.revision,
      faults,
      simulatedMs: now,
    };
  } finally {
    world.end();
  }
}

/** A step does not wait for the ones before it, so faults overlap each other and the users' requests. */
async function runSteps(
  world: ClusterWorld,
  plan: readonly SimulationStep[],
  simulation: ClusterSimulation,
): Promise<SimulationStep[]> {
  const begun: SimulationStep[] = [];
  world.timeline.restart();
  const steps = plan.map(async (step) => {
    await world.time.sleep(step.at);
    begun.push(step);
    await runStep(world, step, simulation);
  });
  await world.complete('steps finish', Promise.all(steps), Math.max(0, ...plan.map(({ at }) => at)) + stepMsMax);
  await world.runUntil(() => !world.disturbances.hasActiveFault, stepMsMax);
  return begun;
}

async function runStep(
  world: ClusterWorld,
  { action, seed }: SimulationStep,
  { actions = {} }: ClusterSimulation,
): Promise<void> {
  const note = (text: string): void => world.timeline.add('test', text);
  const context = { api: world.client.api, objects: world.objects, pick: picker(seed), note };
  try {
    if (Object.hasOwn(actions, action)) {
      note(action);
      await actions[action]?.(context);
    } else await builtInActions[actionId(action)]?.({ ...context, world, seed });
  } catch (error) {
    if (error instanceof NoChoiceError) return;
    const text = `${action} failed: ${errorMessage(error)}`;
    if ([ApiError, ApiUnreachableError, ChaosError].some((type) => error instanceof type)) note(text);
    else world.fail('steps finish', text, error);
  }
}
