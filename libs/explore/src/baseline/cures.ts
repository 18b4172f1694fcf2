import type { Pod } from '@orrery/api/objects';
import { plain } from '@orrery/runtime';
import type { ObservedStep } from '../plans/calm-runs.ts';
import type { Scenario } from '../scenario/scenario.ts';

const namespace = 'Check that it watches the namespace of the samples, and that its Roles are bound there.';
const byError: readonly (readonly [RegExp, string])[] = [
  [/forbidden/i, 'Give it the RBAC permission that it lacks, in the namespace of the samples.'],
  [/unknown namespace/i, namespace],
  [/no matches for kind|could not find the requested resource/i, 'Add the CRD that it needs with --manifests.'],
  [/not found/i, 'Add the object that it looks for with --manifests.'],
  [/environment variable/i, 'Set the variable that it needs, under env in the steps file.'],
];

export function curesOfIdle(observed: ObservedStep | undefined): string[] {
  return [cureOfTimers(observed), ...(observed?.watched.length ? [] : [namespace])];
}

/** What to try for a step that looks stuck, the most likely first. */
export function curesOfStuck(observed: ObservedStep, containers?: Scenario['containers']): string[] {
  const { objects, state } = observed;
  const { errors } = observed.ending;
  const pod = objects.find(({ object }) => object.kind === 'Pod')?.object as Pod | undefined;
  const image = containers ? undefined : pod?.spec.containers[0]?.image;
  const operand = image
    ? [
        plain(
          `It cannot connect to simulated pods. If it has to, run their images with --containers runc, or their binary: --run ${image}=COMMAND.`,
        ),
      ]
    : [];
  const known = byError.filter(([pattern]) => errors.some(({ text }) => pattern.test(text))).map(([, cure]) => cure);
  if (!errors.some(({ isOfConnection }) => isOfConnection))
    return known.length > 0 ? known : [...operand, cureOfTimers(observed)];
  const hasSimulatedPods = !containers && [...state.keys()].some((key) => key.startsWith('Pod '));
  const server = `Start the server that it connects to${hasSimulatedPods ? ', with --containers runc or --run IMAGE=COMMAND if that is a pod' : ''}.`;
  return [operand[0] ?? server, ...known];
}

function cureOfTimers(observed: ObservedStep | undefined): string {
  const goClock = observed?.ending.timing?.followsClock ? '' : ', or build it with: orrery go-clock -- go build';
  return `If it waits on a timer or a schedule, raise --requeue-wait${goClock || '.'}`;
}
