import { plain } from '@orrery/runtime';
import type { ObservedStep } from '../plans/calm-runs.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { isConnecting } from '../state/step-ending.ts';

const namespace = 'Check that it watches the namespace of the samples, and that its Roles are bound there.';
const byError: readonly (readonly [RegExp, string])[] = [
  // Validation, quotas and Pod Security also say "forbidden", followed by their own reason.
  [/forbidden(?!: (?!user))/i, 'Give it the RBAC permission that it lacks, in the namespace of the samples.'],
  [/unknown namespace/i, namespace],
  [/no matches for kind|could not find the requested resource/i, 'Add the CRD that it needs with --manifests.'],
  [/not found/i, 'Add the object that it looks for with --manifests.'],
  [/environment variable/i, 'Set the variable that it needs, under env in the steps file.'],
];

export function curesOfIdle(observed: ObservedStep | undefined, scenario: Scenario): string[] {
  return [cureOfTimers(observed, scenario), ...(observed?.watched.length ? [] : [namespace])];
}

/** What to try for a step that looks stuck, the most likely first. */
export function curesOfStuck(observed: ObservedStep, scenario: Scenario): string[] {
  const { ending, simulatedPods } = observed;
  const running = simulatedPods.find(({ completedJob }) => !completedJob);
  const { image } = running ?? simulatedPods[0] ?? {};
  const remedy = plain(`run their images with --containers runc, or their binary: --run ${image}=COMMAND.`);
  const known = byError.flatMap(([pattern, cure]) =>
    ending.errors.some(({ text }) => pattern.test(text)) ? cure : [],
  );
  const jobs = curesOfJobs(observed);
  if (isConnecting(ending)) {
    const peer = image
      ? `It cannot connect to simulated pods. If it has to, ${remedy}`
      : cureOfServer(observed, scenario);
    return running ? [peer, ...known, ...jobs] : [...jobs, peer, ...known];
  }
  if (known.length > 0) return [...known, ...jobs];
  const operand = image ? [`Its pods are simulated. If it waits for their work, ${remedy}`] : [];
  return [...jobs, cureOfTimers(observed, scenario), ...operand];
}

function curesOfJobs({ simulatedPods }: ObservedStep): string[] {
  const job = simulatedPods.find(({ completedJob }) => completedJob)?.completedJob;
  if (!job) return [];
  return [
    plain(
      `Job ${job} has completed without running its image, because pods are simulated. If it has to keep running, add a SimulatedPodRule with "exitAfter: never" to the manifests.`,
    ),
  ];
}

function cureOfServer({ state }: ObservedStep, { containers }: Scenario): string {
  const hasSimulatedPods = !containers && [...state.keys()].some((key) => key.startsWith('Pod '));
  return `Start the server that it connects to${hasSimulatedPods ? ', with --containers runc or --run IMAGE=COMMAND if that is a pod' : ''}.`;
}

function cureOfTimers(observed: ObservedStep | undefined, { isGoBinary }: Scenario): string {
  const canSkip = isGoBinary && !observed?.ending.timing?.followsClock;
  return `If it waits on a timer or a schedule, raise --requeue-wait${canSkip ? ', or build it with: orrery go-clock -- go build' : '.'}`;
}
